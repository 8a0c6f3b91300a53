// @module-tag slow
/** Attempts that a worker ends, because they time out or because it drains, on a simulated cluster. */
import { expect, test } from 'vitest';
import { Kv } from '../../src/index.ts';
import { type WorkerMessage, workersName } from '../../src/jobs/worker-actor.ts';
import { codeOf, take } from '../calm-cluster.ts';
import { begun, range } from '../contract/steps.ts';
import { type SimulatedJobs, simulateJobs } from './simulated-jobs.ts';

function calmTest(name: string, run: (simulated: SimulatedJobs) => Promise<void>): void {
  test(name, () => simulateJobs({ seed: 1, faults: false }, run));
}

/** Spawns the workers again, which gives their references. */
async function workersOf({ cluster }: SimulatedJobs): Promise<(message: WorkerMessage) => Promise<unknown>> {
  const argument = { ttlMs: 5_000, heapMiB: 1_024, concurrency: 2 };
  const module = new URL('../../src/jobs/threaded-worker.js', import.meta.url);
  const workers = await cluster.spawn<WorkerMessage>(workersName, module, { argument });
  return (message) =>
    Promise.all(workers.nodes.map((node) => workers.at(node).ask(message, { timeoutMs: 1_000 })));
}

calmTest('an attempt that times out is aborted, writes nothing and uses up a retry', async (simulated) => {
  await using jobs = await simulated.open();
  const { clock } = simulated.cluster;
  const durations: number[] = [];
  const slow = simulated.task(async (durationMs: number, { put, sleep }) => {
    const beganAtMs = clock.nowMs();
    put(`after/${durationMs}`, true);
    await sleep(durationMs);
    durations.push(Math.round((clock.nowMs() - beganAtMs) / 100) * 100);
  });
  const options = { attemptTimeoutMs: 500, retries: 1 };
  await expect(take(jobs.map(slow, [200, 60_000], options))).rejects.toMatchObject({
    code: 'ERR_TASK_FAILED',
    details: { index: 1, attempts: 2 },
    cause: { name: 'TimeoutError' },
  });
  expect(durations).toEqual([200, 500, 500]);
  await using kv = await Kv.open(simulated.cluster);
  expect(await take(kv.list('after/'))).toMatchObject([{ key: 'after/200' }]);
  for (const attemptTimeoutMs of [0, 1.5, 2 ** 31])
    expect(await codeOf(jobs.run(slow, 0, { attemptTimeoutMs }))).toBe('ERR_OPTION_INVALID');
});

calmTest('tasks that are handed back use up neither retries nor losses', async (simulated) => {
  const { cluster, open, task, until } = simulated;
  await using jobs = await open();
  const tell = await workersOf(simulated);
  let attempts = 0;
  const long = task(async (_, { sleep, signal }) => {
    if (++attempts <= 11) await sleep(600_000);
    return signal.aborted ? 'partial' : 'whole';
  });
  const result = begun(jobs.run(long, null, { retries: 0, timeoutMs: 20_000 }));
  for (const round of range(11)) {
    await until(() => attempts > round);
    await tell(['drain', 0]);
    await cluster.sleep(300);
    expect(attempts).toBe(round + 1);
    await tell('resume');
  }
  expect(await result).toBe('whole');
});

calmTest('a drain lets running tasks finish, and starts no others', async (simulated) => {
  const { cluster, open, task, until } = simulated;
  await using jobs = await open();
  const tell = await workersOf(simulated);
  const started: number[] = [];
  const step = task(async (at: number, { sleep }) => {
    started.push(at);
    await sleep(1_000);
    return at;
  });
  const results = begun(take(jobs.map(step, range(8))));
  await until(() => started.length === 6);
  await tell(['drain', 60_000]);
  await cluster.sleep(2_000);
  expect([started.length, await tell('status')]).toMatchObject([6, Array(3).fill({ isDraining: false })]);
  await tell('resume');
  expect([await results, started.length]).toEqual([range(8), 8]);
});
