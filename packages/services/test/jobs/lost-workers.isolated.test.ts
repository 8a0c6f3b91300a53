// @module-tag slow
/** Workers that are lost again and again, by the fault of one job or of none. */
import { pause } from '@quorate/core/internal';
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { expect, onTestFinished, test, vi } from 'vitest';
import { isInCi } from '../../../core/test/ci-sample.ts';
import { ServiceGroup } from '../../src/client/service-group.ts';
import { Jobs, type JobsOptions, serviceStateMachines } from '../../src/index.ts';
import { range } from '../contract/steps.ts';
import { inWorld, taskUrl, withTask } from './jobs-in-a-world.ts';
import { largeTuning } from './simulated-jobs.ts';

type Input = readonly [durationMs: number, kills?: boolean];

/** A process with one or more workers, which is started again whenever it has died. */
class WorkerProcess {
  running = 0;
  deaths = 0;
  /** Those of its present life. */
  warnings: string[] = [];
  readonly #cluster: WorkloadCluster;
  readonly #workers: readonly JobsOptions[];

  constructor(cluster: WorkloadCluster, ...workers: JobsOptions[]) {
    this.#cluster = cluster;
    this.#workers = workers;
    const emit = vi.spyOn(process, 'emitWarning').mockImplementation((line) => this.warnings.push(`${line}`));
    onTestFinished(() => emit.mockRestore());
    this.#start();
  }

  kill(): void {
    void this.#cluster.faults.kill(`worker-${this.deaths++}`);
    this.running = 0;
    this.#start();
  }

  async killWhenRunning(counts: readonly number[]): Promise<void> {
    for (const count of counts) {
      await this.untilRunning(count);
      this.kill();
    }
  }

  async untilRunning(count: number): Promise<void> {
    for (let waitedMs = 0; this.running < count && waitedMs < 8_000; waitedMs += 50)
      await this.#cluster.sleep(50);
    await this.#cluster.sleep(200);
    expect(this.running).toBe(count);
  }

  #start(): void {
    const client = this.#cluster.addClient(`worker-${this.deaths}`);
    this.warnings = [];
    const task = withTask(async ([durationMs, kills]: Input) => {
      this.running += 1;
      await pause(client.clock, durationMs);
      this.running -= 1;
      if (kills) await new Promise(() => this.kill());
    });
    for (const options of this.#workers) void Jobs.open(client, { ...task, ttlMs: 1_000, ...options });
  }
}

async function simulate(
  run: (cluster: WorkloadCluster, jobs: Jobs) => Promise<void>,
  stateMachines = serviceStateMachines,
): Promise<void> {
  await simulateCluster(
    { seed: 1, nodes: 1, faults: false, tuning: largeTuning, virtualMsMax: 1e7, stateMachines },
    async (cluster) => run(cluster, await Jobs.open(cluster, { work: [] })),
  );
}

const ways = {
  enqueue: async (jobs: Jobs, input: Input) => jobs.wait(await jobs.enqueue(taskUrl, input, { retries: 0 })),
  run: (jobs: Jobs, input: Input) => jobs.run(taskUrl, input, { retries: 0 }),
};
const lost = /its worker was lost 10 times/;

async function timeOf({ clock }: WorkloadCluster, work: Promise<unknown>): Promise<number> {
  const sinceMs = clock.nowMs();
  await work;
  return clock.nowMs() - sinceMs;
}

test.each([
  ['enqueue', [{}]],
  ['run', [{}]],
  ['enqueue', [{ work: ['default', 'other'] }]],
  ['enqueue', [{ concurrency: 2 }, { concurrency: 2 }, { concurrency: 2 }]],
] as const)('under a steady load, only the job of %s fails that kills the workers %j', (way, workers) =>
  simulate(async (cluster, jobs) => {
    const process = new WorkerProcess(cluster, ...workers);
    let failure: unknown;
    ways[way](jobs, [400, true]).catch((error: unknown) => (failure = error));
    const healthy: Promise<unknown>[] = [];
    while (failure === undefined && healthy.length < 500) {
      healthy.push(ways[healthy.length % 2 ? 'run' : 'enqueue'](jobs, [2_000]).catch(String));
      await cluster.sleep(300);
    }
    expect(String(failure)).toMatch(lost);
    expect((await Promise.all(healthy)).filter(Boolean)).toEqual([]);
    expect(process.deaths).toBe(10);
  }),
);

test('a job that is alone on another worker of the dying process completes', () =>
  simulate(async (cluster, jobs) => {
    new WorkerProcess(cluster, { concurrency: 1 }, { concurrency: 1 });
    const outcomes = await Promise.allSettled([ways.enqueue(jobs, [400, true]), ways.enqueue(jobs, [5_000])]);
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
  }));

test.each([
  // Each simulated minute costs most of a second.
  ['one worker', isInCi ? 12_000 : 60_000, isInCi ? 12 : 14, [{ concurrency: 8 }]],
  ['three workers', 12_000, 12, [{ concurrency: 3 }, { concurrency: 3 }, { concurrency: 3 }]],
])(
  'a job that kills %s after %i ms fails, and its long and short neighbors do not',
  (_, afterMs, deathsMax, workers) =>
    simulate(async (cluster, jobs) => {
      const process = new WorkerProcess(cluster, ...workers.map((one) => ({ ...one, ttlMs: 5_000 })));
      for (const id of ['a', 'b', 'deadly', 'c', 'd'])
        await jobs.enqueue(taskUrl, id === 'deadly' ? [afterMs, true] : [3_600_000], { id });
      await jobs.schedule('load', taskUrl, [6_000], { everyMs: 7_000 });
      await expect(jobs.wait('deadly', { timeoutMs: 2_000_000 })).rejects.toThrow(/its worker was lost/);
      expect(process.deaths).toBeLessThanOrEqual(deathsMax);
      expect(await jobs.get('deadly')).toMatchObject({ losses: process.deaths });
      expect(await jobs.queues()).toMatchObject([{ failed: 1 }]);
    }),
);

test.each([0, 100])(
  'long suspects do not spoil trial after trial of a job that kills after %i ms',
  (afterMs) =>
    simulate(async (cluster, jobs) => {
      const process = new WorkerProcess(cluster, {});
      for (const id of ['a', 'b', 'c']) await jobs.enqueue(taskUrl, [3_600_000], { id, queue: 'long' });
      await process.untilRunning(3);
      await jobs.enqueue(taskUrl, [afterMs, true], { id: 'deadly' });
      await expect(jobs.wait('deadly', { timeoutMs: 100_000 })).rejects.toThrow(
        /its worker was lost 1[01] times/,
      );
      await process.untilRunning(3);
    }),
);

test('a deadly suspect does not start on another worker during the trial of its neighbor', () =>
  simulate(async (cluster, jobs) => {
    const process = new WorkerProcess(cluster, { concurrency: 1 }, { concurrency: 1 });
    await jobs.enqueue(taskUrl, [3_600_000], { id: 'long' });
    await process.killWhenRunning([1]);
    await process.untilRunning(1);
    await jobs.enqueue(taskUrl, [400, true], { id: 'deadly' });
    await expect(jobs.wait('deadly', { timeoutMs: 200_000 })).rejects.toThrow(/its worker was lost/);
    expect(await jobs.queues()).toMatchObject([{ failed: 1 }]);
  }));

test('twelve kills fail no long job, and only a trial makes other jobs wait', () =>
  simulate(async (cluster, jobs) => {
    const process = new WorkerProcess(cluster, { ttlMs: 5_000 });
    const long = await Promise.all(range(10).map(() => jobs.enqueue(taskUrl, [3_600_000])));
    const waitsMs: number[] = [];
    for (let kill = 1; kill <= 12; kill++) {
      await cluster.sleep(45_000);
      process.kill();
      await cluster.sleep(6_000);
      waitsMs.push(await timeOf(cluster, ways[kill % 2 ? 'run' : 'enqueue'](jobs, [0])));
    }
    expect(Math.max(...waitsMs.slice(0, 8))).toBeLessThan(500);
    for (const [at, ms] of waitsMs.slice(8).entries()) expect(ms).toBeLessThan(10_000 * 2 ** at + 500);
    expect(await jobs.get(long[0] as string)).toMatchObject({ losses: 12 });
    expect(await jobs.queues()).toMatchObject([{ failed: 0 }]);
  }));

test.each(['enqueue', 'run', 'map'] as const)(
  'jobs of the same queue and module pass the suspects of %s, which start gradually',
  (way) =>
    simulate(async (cluster, jobs) => {
      const inputs = range(20).map((): Input => [600_000]);
      if (way === 'map') jobs.map(taskUrl, inputs)[Symbol.asyncIterator]().next().catch(String);
      else for (const input of inputs) ways[way](jobs, input).catch(String);
      const process = new WorkerProcess(cluster, {});
      await process.killWhenRunning([20, 20]);
      await process.untilRunning(1);
      for (const other of Object.values(ways))
        expect(await timeOf(cluster, other(jobs, [0]))).toBeLessThan(200);
      for (const count of [2, 4, 8, 16, 20]) await process.untilRunning(count);
      expect(process.warnings).toEqual([expect.stringMatching(/holds back .*no-such-file.*lost 2 times/)]);
    }),
);

test('200 jobs that eight kills have interrupted end within 30 seconds', () =>
  simulate(async (cluster, jobs) => {
    const process = new WorkerProcess(cluster, { concurrency: 200, ttlMs: 5_000 });
    const ids = await Promise.all(range(200).map(() => jobs.enqueue(taskUrl, [15_000])));
    for (let kill = 0; kill < 8; kill++) {
      await cluster.sleep(14_000);
      process.kill();
    }
    expect(await timeOf(cluster, Promise.all(ids.map((id) => jobs.wait(id))))).toBeLessThan(30_000);
    expect(await jobs.get(ids[0] as string)).toMatchObject({ losses: 8 });
  }));

/** The job `primeSuspect` has lost nine workers, and the tenth has started a long job before it learns that. */
async function makingRoom(cluster: WorkloadCluster, jobs: Jobs): Promise<WorkerProcess> {
  await jobs.enqueue(taskUrl, [600_000], { id: 'primeSuspect' });
  const process = new WorkerProcess(cluster, { concurrency: 4 });
  await process.killWhenRunning(Array(9).fill(1));
  await jobs.enqueue(taskUrl, [600_000]);
  await cluster.sleep(2_000);
  await jobs.enqueue(taskUrl, [600_000]);
  await cluster.sleep(500);
  expect(process.running).toBe(1);
  expect(process.warnings).toEqual([
    expect.stringMatching(/holds back all other jobs to try the job "primeSuspect".* 10 s/),
  ]);
  return process;
}

test('a worker makes room for a limited time, and does not poll the log meanwhile', () =>
  simulate(async (cluster, jobs) => {
    const process = await makingRoom(cluster, jobs);
    const propose = vi.spyOn(ServiceGroup.prototype, 'propose');
    onTestFinished(() => propose.mockRestore());
    await cluster.sleep(7_000);
    expect([process.running, propose.mock.calls.length]).toEqual([1, 0]);
    await process.untilRunning(3);
  }));

test('only one worker makes room, and it stops when the job is cancelled', () =>
  simulate(async (cluster, jobs) => {
    const process = await makingRoom(cluster, jobs);
    const other = await Jobs.open(cluster, { ...withTask(() => 'other'), work: ['other'] });
    expect(await other.wait(await jobs.enqueue(taskUrl, 0, { queue: 'other' }), { timeoutMs: 500 })).toBe(
      'other',
    );
    await jobs.cancel('primeSuspect');
    await cluster.sleep(500);
    expect(process.running).toBe(2);
  }));

test('computations that add up to more than the lease complete, and the warning names the cause', () =>
  inWorld(async ({ world, cluster, warnings }) => {
    let runs = 0;
    let lookUp: Promise<unknown> | undefined;
    const options = withTask(async () => {
      lookUp ??= pause(cluster.clock, 500).then(() => (lookUp = undefined));
      await lookUp;
      world.spend(70);
      runs += 1;
    });
    await using jobs = await Jobs.open(cluster, options);
    await Promise.all(range(100).map(() => ways.enqueue(jobs, [0])));
    expect(runs).toBeLessThanOrEqual(300);
    expect(warnings.join()).toMatch(
      /event loop was blocked for 7\d{3} ms.*ttlMs \(now 5000\).*concurrency \(now 100\)/,
    );
  }));
