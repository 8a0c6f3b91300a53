/** A worker is killed again and again while it runs long, healthy jobs. They must not fail, or hold up other jobs. */
import { Jobs } from '@quorate/services';
import { oneOf } from '@quorate/simulation/internal';
import type { Operator } from './operator.ts';
import { reportUrl } from './releases.ts';
import { NotYet } from './run.ts';
import type { Server } from './server.ts';

/** The workers of the nodes take one each, and the killed one keeps free slots beside the rest. */
const longJobs = 12;
const workerOptions = {
  threads: false,
  work: ['reports', 'mail'],
  concurrency: 20,
  ttlMs: 3_000,
} as const;
const waitMsMax = 5_000;
/** Longer than a lease, and than the gradual start of the suspects after it. */
const probingMs = 10_000;

/** How long a trial can occupy a worker: it waits for room, and then runs the job alone. */
function trialMsAfter(losses: number): number {
  return losses < 9 ? 0 : 2 * 10_000 * 2 ** (losses - 9);
}

export async function endureKilledWorkers(operator: Operator): Promise<void> {
  const { run, site } = operator;
  const server = oneOf(run.random, site.servers);
  const kills = oneOf(run.random, [4, 4, 6, 11]);
  const ids = Array.from({ length: longJobs }, (_, at) => `report-${at}`);
  await run.world.routes.liftLimits();
  let jobs = await openWorker(operator, server);
  run.tell(`${server.name} runs ${longJobs} long jobs`);
  await run.persist('enqueueing the long jobs', () =>
    Promise.all(ids.map((id) => jobs.enqueue(reportUrl, 'long', { id, queue: 'reports' }))),
  );
  for (let kill = 1; kill <= kills; kill++) {
    await run.persist('the start of the long jobs', async () => {
      const waiting = (await jobs.queues()).find(({ name }) => name === 'reports')?.waiting;
      if (waiting !== 0 && trialMsAfter(kill - 1) === 0) throw new NotYet(`${waiting} of them wait`);
    });
    run.tell(`${server.name} is killed, which is kill ${kill} of ${kills}`);
    await (await site.crash(server.name))();
    jobs = await openWorker(operator, server);
    await probe(operator, jobs, trialMsAfter(kill));
  }
  for (const id of ids)
    await run.persist(`cancelling ${id}`, async () => {
      const job = await jobs.get(id);
      if (job?.state === 'failed') throw new Error(`the healthy ${id} has failed: ${job.error?.message}`);
      await jobs.cancel(id);
    });
  await jobs.close();
}

async function openWorker(operator: Operator, server: Server): Promise<Jobs> {
  await operator.withApp(`the start of ${server.name}`, async () => undefined, server);
  const jobs = await operator.run.persist('the start of the worker', () =>
    server.withCluster((cluster) => Jobs.open(cluster, workerOptions)),
  );
  await operator.settle();
  return jobs;
}

/** Runs short jobs of the same module, in the queue of the long ones and in another, until a trial must have ended. */
async function probe({ run }: Operator, jobs: Jobs, trialMs: number): Promise<void> {
  let longestMs = 0;
  for (const endMs = run.nowMs + probingMs + trialMs; run.nowMs < endMs; await run.world.sleep(1_000)) {
    const queue = oneOf(run.noise, workerOptions.work);
    const id = await run.persist('enqueueing a short job', () => jobs.enqueue(reportUrl, 'short', { queue }));
    const sinceMs = run.nowMs;
    const late = run.world.time.after(waitMsMax + trialMs, () =>
      run.world.violated(`a job without losses has waited ${waitMsMax + trialMs} ms for suspects`),
    );
    await run.persist('a short job', () => jobs.wait(id)).finally(() => late.cancel());
    longestMs = Math.max(longestMs, run.nowMs - sinceMs);
  }
  run.tell(`  the short jobs have ended within ${Math.ceil(longestMs)} ms`);
}
