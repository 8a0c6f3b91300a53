// @module-tag slow
/** Workers that are lost again and again, by the fault of one job or of none. */
import { pause } from '@quorate/core/internal';
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ServiceGroup } from '../../src/client/service-group.ts';
import { commandKind } from '../../src/format/message.ts';
import { callVersions } from '../../src/format/versions.ts';
import { Jobs, type JobsOptions, serviceStateMachines, servicesGroupName } from '../../src/index.ts';
import { defineServices } from '../../src/machine.ts';
import { defaultHistoryLimits } from '../../src/state/history.ts';
import { range } from '../contract/steps.ts';
import { inWorld, taskUrl, withTask } from './jobs-in-a-world.ts';
import { largeTuning } from './simulated-jobs.ts';

type Input = readonly [durationMs: number, kills?: boolean];

/** A process with one or more workers, which is started again whenever it has died. */
class WorkerProcess {
  running = 0;
  deaths = 0;
  readonly #cluster: WorkloadCluster;
  readonly #workers: readonly JobsOptions[];

  constructor(cluster: WorkloadCluster, ...workers: JobsOptions[]) {
    this.#cluster = cluster;
    this.#workers = workers;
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
    { seed: 1, nodes: 1, faults: false, tuning: largeTuning, stateMachines },
    async (cluster) => run(cluster, await Jobs.open(cluster, { work: [] })),
  );
}

const ways = {
  enqueue: async (jobs: Jobs, input: Input) => jobs.wait(await jobs.enqueue(taskUrl, input, { retries: 0 })),
  run: (jobs: Jobs, input: Input) => jobs.run(taskUrl, input, { retries: 0 }),
};
const lost = /its worker was lost 10 times/;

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

test('a job that takes longer than its first trials to kill its worker fails too', () =>
  simulate(async (cluster, jobs) => {
    new WorkerProcess(cluster, { concurrency: 2 });
    await jobs.enqueue(taskUrl, [12_000, true], { id: 'slow' });
    await jobs.schedule('load', taskUrl, [5_000], { everyMs: 1_000 });
    await expect(jobs.wait('slow', { timeoutMs: 300_000 })).rejects.toThrow(lost);
  }));

test('one loss limits nothing, each further one leaves a quarter, and then the full concurrency returns', () =>
  simulate(async (cluster, jobs) => {
    const enqueue = () => Promise.all(range(16).map(() => jobs.enqueue(taskUrl, [1_000])));
    const first = await enqueue();
    const process = new WorkerProcess(cluster, { concurrency: 16 });
    await process.killWhenRunning([16, 16, 4]);
    await Promise.all(range(4).map(enqueue));
    await Promise.all(first.map((id) => jobs.wait(id)));
    await Promise.all(range(4).map(enqueue));
    await process.untilRunning(16);
  }));

test.each([1, 2])(
  'a worker with one of %i suspects does not poll the log, and takes more after the trial',
  (count) =>
    simulate(async (cluster, jobs) => {
      for (const _ of range(count)) await jobs.enqueue(taskUrl, [600_000]);
      const process = new WorkerProcess(cluster, { concurrency: 4 });
      await process.killWhenRunning([count, count]);
      await process.untilRunning(1);
      for (const _ of range(5)) await jobs.enqueue(taskUrl, [600_000]);
      const propose = vi.spyOn(ServiceGroup.prototype, 'propose');
      onTestFinished(() => propose.mockRestore());
      await cluster.sleep(8_000);
      expect([process.running, propose.mock.calls.length]).toEqual([1, 0]);
      await cluster.sleep(15_000);
      expect(process.running).toBe(4);
      expect(propose.mock.calls.map(([[kind]]) => kind)).toEqual(Array(count).fill(commandKind.workApart));
    }),
);

test('a worker stops making room for a suspect that is gone', () =>
  simulate(async (cluster, jobs) => {
    const suspect = await jobs.enqueue(taskUrl, [600_000]);
    const process = new WorkerProcess(cluster, { concurrency: 4 });
    await process.killWhenRunning([1, 1]);
    await jobs.enqueue(taskUrl, [600_000]);
    await cluster.sleep(2_000);
    await jobs.enqueue(taskUrl, [600_000]);
    await cluster.sleep(500);
    expect([process.running, (await jobs.get(suspect))?.state]).toEqual([1, 'waiting']);
    await jobs.cancel(suspect);
    await cluster.sleep(500);
    expect(process.running).toBe(2);
  }));

test('a worker runs jobs under version 6, and follows the upgrade without becoming idle', () =>
  simulate(
    async (cluster, jobs) => {
      await jobs.enqueue(taskUrl, [600_000]);
      new WorkerProcess(cluster, { ttlMs: 60_000 });
      const propose = vi.spyOn(ServiceGroup.prototype, 'propose');
      onTestFinished(() => propose.mockRestore());
      await ways.enqueue(jobs, [1]);
      expect(propose.mock.lastCall?.[0][0]).toBe(commandKind.workOn);
      cluster.deploy({ stateMachines: serviceStateMachines });
      for (const node of cluster.nodes) await cluster.faults.restart(node);
      await cluster.sleep(5_000);
      await ways.enqueue(jobs, [1]);
      expect(propose.mock.lastCall?.[0][0]).toBe(commandKind.workApart);
    },
    { [servicesGroupName]: defineServices(defaultHistoryLimits, callVersions, 6) },
  ));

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
