/** Creates actors until the heap is full, removes them, and reports what each step came to. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import notebook from './notebook.mjs';

const patient = { timeoutMs: 60_000 };
const cluster = await Cluster.start({
  nodes: 1,
  stateMachines: { notebook: new URL('./notebook.mjs', import.meta.url) },
  storage: { directory: process.argv[2] },
});
let failures = 0;
cluster.on('warning', () => undefined);
cluster.on('node-failed', () => failures++);
const notebooks = await DurableActors.open(cluster, 'notebook', notebook, patient);
const tryToWrite = (id) =>
  notebooks
    .at(String(id), patient)
    .write('x'.repeat(400_000))
    .then(
      () => undefined,
      (error) => error.code,
    );

let [count, rejection] = [0, undefined];
while (rejection === undefined) rejection = await tryToWrite(count++);
await Promise.all(Array.from({ length: count }, (_, id) => notebooks.at(String(id), patient).remove()));
while (await tryToWrite('again')) await sleep(100);
await cluster.stop();
process.send({ rejection, failures });
