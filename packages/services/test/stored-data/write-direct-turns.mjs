/**
 * Writes `direct-turns` or `direct-turns-RELEASE` for later versions to open. Four runs are in the second step of a direct
 * turn. Two have the timer `late`, and two `lost`. The clock is set back, so that both are due for every reader:
 *
 *     node --require ./yesterday.cjs write-direct-turns.mjs FOLDER
 */
import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DurableActors, Workflows, workflowActorUrl } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import { defineErrand } from './errand.mjs';

const folder = join(import.meta.dirname, process.argv[2]);
const patient = { timeoutMs: 60_000 };

// Without renewals, the older lease reaches its second half.
const { at } = DurableActors.prototype;
DurableActors.prototype.at = function (...given) {
  const run = at.apply(this, given);
  return new Proxy({}, { get: (_, method) => (method === 'renew' ? async () => undefined : run[method]) });
};

const storage = { directory: join(folder, 'directory') };
const stateMachines = { errand: workflowActorUrl };
const cluster = await Cluster.start({ nodes: 1, storage, stateMachines, segmentBytes: 16_384 });
const errand = defineErrand((_, what) => what === 'book hotel' && new Promise(() => undefined));
const runs = await Workflows.open(cluster, 'errand', errand, { ...patient, eager: true, ttlMs: 20_000 });
const actors = await DurableActors.open(cluster, 'errand', (await import(workflowActorUrl)).default, patient);
const timersOf = async (id) => JSON.stringify((await actors.pending(id, patient)).timers);

for (const id of ['lost', 'lost and cancelled']) await runs.at(id, patient).start();
await sleep(11_000);
for (const id of ['late', 'late and cancelled']) await runs.at(id, patient).start();
await sleep(1_000);
await cluster.backup(join(folder, 'backup'), patient);
for await (const { id, state } of actors.list('', patient)) {
  assert.deepEqual([state.direct.ttlMs, state.job, state.length], [20_000, 'begun', 4]);
  assert.deepEqual((await timersOf(id)).match(/late|lost/g), [id.slice(0, 4)]);
}
for (const name of readdirSync(storage.directory))
  if (name.startsWith('lock')) rmSync(join(storage.directory, name), { recursive: true });
// A stop would release the runs.
process.kill(process.pid, 'SIGKILL');
