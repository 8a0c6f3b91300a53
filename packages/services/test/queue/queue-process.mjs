/** A process on a shared directory that works on the queue `orders`, and places some in transactions. */
import { Cluster } from '@quorate/cluster';
import { Jobs, Kv } from '@quorate/services';

process.on('disconnect', () => process.exit(1));
const patient = { timeoutMs: 120_000 };
const task = new URL('../compute/task.mjs', import.meta.url);
const cluster = await Cluster.start({
  nodes: 3,
  storage: { directory: process.argv[2], shared: true },
  startTimeoutMs: 120_000,
});
const kv = await Kv.open(cluster, { ...patient, shards: 2 });
const jobs = await Jobs.open(cluster, { ...patient, work: ['orders'], concurrency: 2, ttlMs: 3_000 });
await jobs.schedule('tick', task, ['echo', 1], { ...patient, queue: 'ticks', everyMs: 200 });

for (let number = 0; number < 12; number++) {
  const id = `${process.pid}-${number}`;
  await kv.transact(async (t) => {
    t.put(`orders/${id}`, true);
    await jobs.enqueue(task, ['sign', { key: `signed/${id}`, durationMs: 100 }], {
      transaction: t,
      id,
      queue: 'orders',
    });
  }, patient);
  process.send(id);
}
