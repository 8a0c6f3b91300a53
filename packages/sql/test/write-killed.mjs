/**
 * Wrote `killed-0.2.0/` with a build of that release: node write-killed.mjs FOLDER. A later version must not write it again.
 * The process kills itself, so all rows are only in the log. `answers.json` has what it read last.
 */
import { rejects } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, Database } from '../../../test/fixtures/entries.mjs';

const folder = process.argv[2];
const patient = { timeoutMs: 60_000 };
const schema = [
  [
    "create table notes (id integer primary key autoincrement, body unique, chance default (random()), at default (datetime('now', 'subsec')))",
  ],
  ['create virtual table search using fts5(body)'],
  ['create trigger indexed after insert on notes begin insert into search values (new.body); end'],
  ['create table sums (total)'],
];
const summing =
  'with recursive n(i) as (select 1 union all select i + 1 from n where i < ?) insert into sums select sum(i) from n';
const insert = 'insert into notes (body) values (?)';

/** Finds the most numbers that fit the work limit, so that a small change of the metering changes the replay. */
async function findLimit() {
  const trial = await Cluster.start({ nodes: 1, storage: 'memory' });
  const db = await Database.open(trial, 'notes', patient);
  await db.batch(schema, patient);
  let [fits, fails] = [0, 2 ** 19];
  while (fails - fits > 16) {
    const count = (fits + fails) / 2;
    if (await db.run(summing, [count], patient).catch(() => false)) fits = count;
    else fails = count;
  }
  await trial.stop();
  return { fits, fails };
}

const { fits, fails } = await findLimit();
const cluster = await Cluster.start({
  nodes: 1,
  storage: { directory: `${folder}/data` },
  segmentBytes: 16_384,
  stateMachines: { holds: new URL('./holds.mjs', import.meta.url) },
});
const db = await Database.open(cluster, 'notes', patient);
await db.batch(schema, patient);
await db.run(summing, [fits], patient);
await rejects(db.run(summing, [fails], patient), /work limit/);
await db.run(summing, [fails + 1], { ...patient, limits: { work: 2 } });
await db.batch(
  ['first note', 'é 漢 😀', 0.1, 2n ** 62n, Uint8Array.of(1, 2)].map((body) => [insert, body]),
  patient,
);
await rejects(
  db.batch(
    [
      [insert, 'rolled back'],
      [insert, 'first note'],
    ],
    patient,
  ),
  /UNIQUE/,
);
await db.run(
  'insert into notes (body) values (last_insert_rowid()), (hex(randomblob(8))), (exp(1.5))',
  [],
  patient,
);

const group = await cluster.openGroup('holds', { stateMachine: 'holds', ...patient });
for (const guest of ['Ada', 'Grace']) {
  await rejects(group.propose('', patient), /needs a name/);
  await group.propose(guest, patient);
  while ((await group.query(null, patient)).some(({ endedAt }) => endedAt === null)) await sleep(50);
}

const notes = {};
for (const text of [
  'select id, quote(body) body, quote(chance) chance, at from notes',
  "select rowid, rank from search('note')",
  'select total from sums',
  'select * from sqlite_sequence',
])
  notes[text] = await db.query(text, [], patient);
const holds = await group.query(null, patient);
writeFileSync(`${folder}/answers.json`, `${JSON.stringify({ notes, holds }, null, 2)}\n`);
process.kill(process.pid, 'SIGKILL');
