/** Fills the heap of a node with data that no write to the log announces, frees it, and reports what it saw. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { AvailableKv, Jobs } from '@quorate/services';

const [kind, directory] = process.argv.slice(2);
const patient = { timeoutMs: 120_000 };
const cluster = await Cluster.start({ nodes: 1, storage: { directory } });
const warnings = [];
cluster.on('warning', ({ message }) => warnings.push(message));
cluster.on('node-down', () => process.exit(1));
process.on('disconnect', () => process.exit(1));
const length = 200_000;

if (kind === 'results') {
  const jobs = await Jobs.open(cluster, patient);
  const task = new URL('../compute/task.mjs', import.meta.url);
  const enqueue = (_, id) => jobs.enqueue(task, ['inflate', length], { id: `${id}`, ...patient });
  const ids = await Promise.all(Array.from({ length: 700 }, enqueue));
  const rejection = () => warnings.find((line) => line.includes('this worker waits'));
  while (rejection() === undefined) await sleep(20);
  for (let removed = 0; removed < ids.length; await sleep(100))
    removed += await jobs.removeAll({ queue: 'default', state: 'completed', ...patient });
  process.send(rejection());
} else {
  const available = await AvailableKv.open(cluster, patient);
  const errorOfPut = (id) => available.put(`${id}`, 'x'.repeat(length), patient).catch((error) => error);
  let error;
  for (let id = 0; error === undefined; id++) error = await errorOfPut(id);
  for (let id = 0; id < 200; id++) await available.delete(`${id}`, patient);
  while (await errorOfPut(0)) await sleep(100);
  process.send(error.message);
}
