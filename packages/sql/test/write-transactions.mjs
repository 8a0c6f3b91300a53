/**
 * Writes `killed-RELEASE/` with the build of that release, from 0.3.0 on: node write-transactions.mjs FOLDER. The process
 * kills itself within a transaction, so all rows and that transaction's ticket are only in the log.
 */
import { rejects } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { Cluster, Database } from '../../../test/fixtures/entries.mjs';

const folder = process.argv[2];
const patient = { timeoutMs: 60_000 };
const insert = 'insert into notes (body) values (?)';

const cluster = await Cluster.start({
  nodes: 1,
  storage: { directory: `${folder}/data` },
  segmentBytes: 16_384,
});
const db = await Database.open(cluster, 'notes', patient);
await db.exec(
  "create table notes (id integer primary key autoincrement, body unique, chance default (random()), at default (datetime('now', 'subsec')))",
  patient,
);

await db.transaction(async (tx) => {
  await tx.run(insert, ['committed']);
  const [{ count }] = await tx.query('select count(*) count from notes');
  await tx.run(`${insert} returning chance, at`, [`after reading ${count}`]);
  await rejects(tx.run(insert, ['committed']), /UNIQUE/);
  await tx.transaction((inner) => inner.run(insert, ['in a released savepoint']));
  await rejects(
    tx.transaction(async (inner) => {
      await inner.run(insert, ['in a failed savepoint']);
      throw new Error('undo');
    }),
    /undo/,
  );
}, patient);
await rejects(
  db.transaction(async (tx) => {
    await tx.run(insert, ['rolled back']);
    throw new Error('undo');
  }, patient),
  /undo/,
);

/** Resolves after its write, with a function that commits. */
function beginWith(body) {
  return new Promise((begun, failed) => {
    const committed = db.transaction(async (tx) => {
      await tx.run(insert, [body]);
      await new Promise((commit) =>
        begun(() => {
          commit();
          return committed;
        }),
      );
    }, patient);
    committed.catch(failed);
  });
}

const commit = await beginWith('before the waiting write');
const waiting = db.run(insert, ['waited for its turn'], patient);
// The transaction renews its ticket meanwhile.
await rejects(db.run(insert, ['gave up waiting'], { timeoutMs: 1_200 }));
await commit();
await waiting;

await beginWith('open at the kill');
const rows = await db.query('select id, body, quote(chance) chance, at from notes', [], patient);
writeFileSync(`${folder}/rows.json`, `${JSON.stringify(rows, null, 2)}\n`);
// Delete the lock files afterwards.
process.kill(process.pid, 'SIGKILL');
