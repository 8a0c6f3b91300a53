/**
 * Leaves a run of each program of `trip.mjs` in its state, and prints the attempts that have begun. The clock is set back,
 * so that the short sleeps have passed for every reader. From 0.7.0 on, each release runs these in the folder `runs-RELEASE`:
 *
 *     node --require ../yesterday.cjs ../write-runs.mjs --directory directory --backup backup > directory.json
 *     node --require ../yesterday.cjs ../write-runs.mjs --postgres URL --actors log > log.json
 *     node --require ../yesterday.cjs ../write-runs.mjs --postgres URL --actors rows > rows.json
 *
 * `postgres.sql` is the output of `pg_dump --inserts --no-owner` after the last two, without comments and commands of psql.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Workflows, workflowActorUrl } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import { defineTrip, parts, programNames, writer } from './trip.mjs';

const text = { type: 'string' };
const { directory, backup, postgres, actors } = parseArgs({
  options: { directory: text, backup: text, postgres: text, actors: text },
}).values;
const place = postgres
  ? { storage: { postgres: { url: postgres, prefix: `/${actors}`, actors } } }
  : { nodes: 1, storage: { directory }, segmentBytes: 65_536 };
const stateMachines = Object.fromEntries(parts.map((part) => [part, workflowActorUrl]));
const patient = { timeoutMs: 60_000 };
const attempts = [];
writer.isWriting = true;

/** The runs that are not listed are `waiting`. */
const statuses = {
  completed: 'completed',
  stuck: 'stuck',
  ...Object.fromEntries(
    ['stepping', 'undoing', 'cancelling', 'branching', 'twins', 'racing', 'undoingScope'].map((id) => [
      id,
      'running',
    ]),
  ),
};

async function until(condition) {
  while (!(await condition())) await sleep(50);
}

async function write(part, options) {
  const cluster = await Cluster.start({ ...place, ...options, stateMachines });
  const inJobs = { ...patient, eager: false, ttlMs: 2_000 };
  const runs = await Workflows.open(cluster, part, defineTrip(attempts), inJobs);
  const begun = (id, what) =>
    until(() => attempts.some((one) => one.run === `${part} ${id}` && one.what === what));
  const reached = (id, status) => until(async () => (await runs.get(id, patient)).status === status);

  for (const id of programNames) await runs.at(id, patient).start([part, id]);
  await begun('branching', 'mail second held');
  for (const id of ['branching', 'racing']) await runs.at(id, patient).notify('early');
  await runs.at('scoped', patient).append('message', 7n);
  await reached('cancelling', 'waiting');
  await runs.at('cancelling', patient).cancel();

  await begun('branching', 'mail first held');
  await begun('racing', 'mail 2 held');
  for (const id of ['stepping', 'child']) await begun(id, 'book held');
  for (const id of ['undoing', 'cancelling', 'undoingScope']) await begun(id, 'unbook undo held');
  await until(async () => (await runs.get('scoped', patient)).waitingFor.includes('notice message #1'));
  for (const id of programNames) await reached(id, statuses[id] ?? 'waiting');
  return { cluster, runs };
}

// The worker of the first part hands its jobs back, and that of the second is lost with them.
const first = await write('snapshot', postgres && { snapshotEveryBytes: 4_096 });
await first.runs.close({ ...patient, drainMs: 0 });
await first.cluster.stop();
const snapshots = () => (postgres ? [] : readdirSync(join(directory, 'a', 'snapshots')));
const before = snapshots();
const { cluster } = await write('log');
if (backup) await cluster.backup(backup, patient);
// On a busy machine, the preload `few-snapshots.cjs` prevents this.
assert.deepEqual(snapshots(), before, 'slow commands have caused another snapshot');
// Stopping a cluster on disk would write another snapshot. The lock files that remain are not stored.
if (postgres) await cluster.stop();
console.log(`[\n${attempts.map((attempt) => `  ${JSON.stringify(attempt)}`).join(',\n')}\n]`);
process.exit();
