/** A whole app under a steady load, with one job that kills it. Once that has failed, it prints the outcomes of all jobs. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { defineTask, Jobs } from '@quorate/services';

const patient = { timeoutMs: 120_000 };
const url = new URL('./replaced.js', import.meta.url);
const task = defineTask(async (kills) => {
  await sleep(kills ? 100 : 300);
  if (kills) process.kill(process.pid, 'SIGKILL');
});
const cluster = await Cluster.start({
  nodes: 1,
  storage: { directory: process.argv[2] },
  startTimeoutMs: 120_000,
});
const jobs = await Jobs.open(cluster, {
  ...patient,
  threads: false,
  ttlMs: 1_000,
  modules: { [url.href]: task },
});
await jobs.enqueue(url, true, { ...patient, id: 'deadly', delayMs: 300 });
while ((await jobs.get('deadly', patient)).state !== 'failed')
  await Promise.all([jobs.enqueue(url, false, { ...patient, retries: 0 }), sleep(100)]);

const outcomes = [];
for await (const { id } of jobs.list(patient))
  outcomes.push(
    await jobs.wait(id, patient).then(
      () => 'completed',
      ({ message }) => message,
    ),
  );
console.log(JSON.stringify(outcomes));
await cluster.stop();
