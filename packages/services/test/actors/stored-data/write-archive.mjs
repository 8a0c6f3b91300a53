/**
 * Writes actors with collections, timers and stuck messages for later versions to open. The same calls are once in a
 * snapshot and once in the log behind it. A build of 0.4.0 has run both commands:
 *
 *     node write-archive.mjs --directory archive-0.4.0 --backup backup-0.4.0
 *     node write-archive.mjs --postgres URL
 *
 * `../../postgres/archive-0.4.0.sql` is the output of `pg_dump --inserts --no-owner` after the second, without comments
 * and commands of psql. `--keys --directory archive-keys` has added idempotency keys, in the first format that has them.
 * A build of 0.5.0 has run `--keys --directory archive-0.5.0 --backup backup-0.5.0`. From 0.7.0 on, each release
 * runs the same with its own number, and the second command for `archive-RELEASE.sql`.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { DurableActors } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';
import archive from '../archive.mjs';

const text = { type: 'string' };
const { directory, backup, postgres, keys } = parseArgs({
  options: { directory: text, backup: text, postgres: text, keys: { type: 'boolean' } },
}).values;
const stateMachines = {
  archive: new URL(keys ? './lasting-archive.mjs' : '../archive.mjs', import.meta.url),
};
const patient = { timeoutMs: 60_000 };

async function write(part, options) {
  const cluster = await Cluster.start({ stateMachines, ...options });
  const archives = await DurableActors.open(cluster, 'archive', archive, patient);
  const actor = archives.at(part, patient);
  await actor.setTimer(Date.UTC(2120, 0));
  await actor.sendStuck();
  const note = { part, list: [1.5, -7, null, 'é'], types: [new Map([[1n, new Date(2)]]), Buffer.of(3)] };
  await archives
    .at('removed', { ...patient, ...(keys && { idempotencyKey: part }) })
    .note(keys ? note : part);
  await archives.at('removed', patient).remove();
  await actor.note(new Map([[1n, new Date(2)]]));
  // This value is larger than a page.
  await actor.note('x'.repeat(5_000));
  await sleep(3_000);
  return cluster;
}

if (postgres) {
  await (await write('snapshot', { storage: { postgres }, snapshotEveryBytes: 4_096 })).stop();
  await (await write('log', { storage: { postgres } })).stop();
} else {
  const options = { nodes: 1, storage: { directory }, segmentBytes: 32_768 };
  await (await write('snapshot', options)).stop();
  const cluster = await write('log', options);
  if (backup) await cluster.backup(backup, patient);
  // Stopping the cluster would write another snapshot. The lock files that remain are not stored.
  process.exit();
}
