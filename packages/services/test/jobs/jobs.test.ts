// @module-tag slow
/** What each call of `Jobs` does, on a simulated cluster without faults of its own. */
import { expect, test } from 'vitest';
import { commandKind } from '../../src/format/message.ts';
import { Jobs, Kv, servicesGroupName } from '../../src/index.ts';
import { codeOf, take } from '../calm-cluster.ts';
import { begun, range } from '../contract/steps.ts';
import {
  largeTuning,
  type SimulatedJobs,
  type SimulatedTaskContext,
  simulateJobs,
} from './simulated-jobs.ts';

/** For a test that restarts, closes or configures the workers of the nodes. */
function nodesTest(name: string, run: (simulated: SimulatedJobs) => Promise<void>): void {
  test(name, () => simulateJobs({ seed: 1, faults: false, tuning: largeTuning }, run));
}

function calmTest(name: string, run: (simulated: SimulatedJobs) => Promise<void>): void {
  nodesTest(name, run);
  test(`threads: false: ${name}`, () =>
    simulateJobs({ seed: 1, faults: false, tuning: largeTuning, threads: false }, run));
}

const sleepFor = async (durationMs: number, { sleep }: SimulatedTaskContext): Promise<number> => {
  await sleep(durationMs);
  return durationMs;
};

/** Counts the attempts that have begun, and those that run. */
function counted({ task }: SimulatedJobs): { module: URL; begun: number; running: number } {
  const counts = {
    begun: 0,
    running: 0,
    module: task(async (durationMs: number, context) => {
      counts.begun += 1;
      counts.running += 1;
      await sleepFor(durationMs, context);
      counts.running -= 1;
      return durationMs;
    }),
  };
  return counts;
}

calmTest('results come in the order of the inputs, or as they are there', async ({ open, task }) => {
  await using jobs = await open();
  const sleep = task(sleepFor);
  expect(await take(jobs.map(sleep, [900, 0, 400]))).toEqual([900, 0, 400]);
  expect(await take(jobs.map(sleep, [900, 0, 400], { ordered: false }))).toEqual([0, 400, 900]);
  expect(await take(jobs.map(sleep, []))).toEqual([]);
  const value = { bytes: Uint8Array.of(1), list: [null, 'text'] };
  const echo = task((input) => input);
  expect([await jobs.run(echo, value), await jobs.run(echo, undefined)]).toEqual([value, null]);
});

calmTest('an input may wait for the result before it', async ({ open, task, until }) => {
  await using jobs = await open();
  const results = [1];
  async function* inputs(): AsyncGenerator<unknown> {
    for (const at of range(4)) yield await until(() => results.length > at).then(() => results[at]);
  }
  const double = task((input: number) => 2 * input);
  for await (const result of jobs.map<number>(double, inputs())) results.push(result);
  expect(results).toEqual([1, 2, 4, 8, 16]);
});

calmTest('leaving the loop cancels the rest, and closes the inputs', async (simulated) => {
  await using jobs = await simulated.open();
  const counts = counted(simulated);
  let isClosed = false;
  function* inputs(): Generator<number> {
    try {
      for (yield 10; ; ) yield 60_000;
    } finally {
      isClosed = true;
    }
  }
  expect(await take(jobs.map(counts.module, inputs()), 1)).toEqual([10]);
  await simulated.cluster.sleep(500);
  expect([isClosed, counts.running, counts.begun <= 7]).toEqual([true, 0, true]);
});

calmTest('a failure comes in its place, with what was thrown', async ({ open, task }) => {
  await using jobs = await open();
  const picky = task((input) => {
    if (input === 'bad') throw Object.assign(new TypeError('not this'), { code: 'E_MINE' });
    return input;
  });
  const seen: unknown[] = [];
  const loop = async (inputs: unknown[]): Promise<void> => {
    for await (const result of jobs.map(picky, inputs, { retries: 1 })) seen.push(result);
  };
  await expect(loop([1, 'bad', 2])).rejects.toMatchObject({
    code: 'ERR_TASK_FAILED',
    details: { index: 1, attempts: 2 },
    cause: { name: 'TypeError', message: 'not this', code: 'E_MINE' },
  });
  expect(await codeOf(loop([3, () => 0, 4]))).toBe('ERR_OPTION_INVALID');
  expect(seen).toEqual([1, 3]);
});

calmTest('a retry waits longer each time, and only the puts of the last attempt count', async (simulated) => {
  const { cluster, open, task } = simulated;
  await using jobs = await open();
  const times: number[] = [];
  const flaky = task((_, { put }) => {
    put(`attempt/${times.push(cluster.clock.nowMs())}`, true);
    if (times.length < 3) throw new Error('not yet');
  });
  await jobs.run(flaky, null);
  const [first = 0, second = 0, third = 0] = times;
  expect([second - first >= 100, third - second >= 200]).toEqual([true, true]);
  await using kv = await Kv.open(cluster);
  expect(await take(kv.list('attempt/'))).toMatchObject([{ key: 'attempt/3' }]);
});

calmTest('progress reaches the caller while the task runs, and the last always', async ({ open, task }) => {
  await using jobs = await open();
  const steps = task(async (_, { progress, sleep }) => {
    progress('begun');
    await sleep(1_000);
    for (const step of range(100)) progress(step);
  });
  const told: unknown[] = [];
  await take(jobs.map(steps, [null], { onProgress: (...given) => told.push(given) }));
  expect(told).toEqual([
    ['begun', 0],
    [99, 0],
  ]);
});

calmTest('the same id gives the same job, also when its first caller has died', async (simulated) => {
  const { cluster, open, until } = simulated;
  const counts = counted(simulated);
  const dying = await open({}, cluster.addClient('dying'));
  void begun(dying.run(counts.module, 70_000, { id: 'once' }));
  await until(() => counts.begun === 1);
  await cluster.faults.kill('dying');
  await using jobs = await open();
  const run = (input: number, options = {}) => jobs.run(counts.module, input, { id: 'once', ...options });
  expect(await codeOf(run(70_000, { timeoutMs: 500 }))).toBe('ERR_ASK_TIMEOUT');
  expect([await run(70_000), await run(70_000), counts.begun]).toEqual([70_000, 70_000, 1]);
  expect(await codeOf(run(5))).toBe('ERR_CONFLICT');
});

calmTest('the signal cancels a job with an id for all its callers, and frees the id', async (simulated) => {
  await using jobs = await simulated.open();
  const counts = counted(simulated);
  const aborting = new AbortController();
  const calls = [{ signal: aborting.signal }, {}].map((options) =>
    codeOf(jobs.run(counts.module, 60_000, { id: 'shared', ...options })),
  );
  await simulated.until(() => counts.begun === 1);
  aborting.abort();
  expect(await Promise.all(calls)).toEqual(['ERR_ABORTED', 'ERR_ABORTED']);
  expect(await jobs.run(counts.module, 1, { id: 'shared' })).toBe(1);
});

calmTest('the deadline, close and the death of the caller each cancel its tasks', async (simulated) => {
  const { cluster, open, until } = simulated;
  const counts = counted(simulated);
  const jobs = await open();
  expect(await codeOf(jobs.run(counts.module, 1e6, { timeoutMs: 500 }))).toBe('ERR_ASK_TIMEOUT');
  const closed = codeOf(take(jobs.map(counts.module, [1e6])));
  await until(() => counts.begun === 2 && counts.running === 1);
  await jobs.close();
  expect([await closed, await codeOf(jobs.run(counts.module, 1))]).toEqual(['ERR_STOPPED', 'ERR_STOPPED']);
  const silent = codeOf((await open({}, cluster.addClient('silent'))).run(counts.module, 1e6));
  await until(() => counts.begun === 3 && counts.running === 1);
  await cluster.faults.pause('silent');
  await until(() => counts.running === 0);
  await cluster.faults.resume('silent');
  expect(await silent).toBe('ERR_LEASE_EXPIRED');
});

nodesTest(
  'a new process starts no task of a dead caller, and its job ends with the lease',
  async (simulated) => {
    const { cluster, open, until } = simulated;
    const counts = counted(simulated);
    const dying = await open({}, cluster.addClient('dying'));
    void begun(take(dying.map(counts.module, Array(30).fill(1e6))));
    await until(() => counts.begun === 6);
    await cluster.faults.kill('dying');
    await using jobs = await open();
    for (const node of cluster.nodes) await cluster.faults.restart(node);
    expect(await jobs.run(counts.module, 1, { timeoutMs: 5_000 })).toBe(1);
    await cluster.sleep(70_000);
    expect(counts.begun).toBe(7);
    const root = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
    const jobNumbers = range(Number(await root.propose([commandKind.grant, 1_000])));
    expect(await root.query(['endedJobs', jobNumbers])).toEqual(jobNumbers);
  },
);

calmTest('the map of a live caller continues when another process opens Jobs', async (simulated) => {
  const { cluster, open, until } = simulated;
  const counts = counted(simulated);
  await using jobs = await open();
  const results = begun(take(jobs.map(counts.module, Array(18).fill(500), { timeoutMs: 2_500 })));
  await until(() => counts.begun === 6);
  await using _other = await open({}, cluster.addClient('other'));
  expect([(await results).length, counts.begun]).toEqual([18, 18]);
});

calmTest('a task that returns while it reads a file fails, and writes nothing', async (simulated) => {
  await using jobs = await simulated.open();
  const hasty = simulated.task((_, { put, readFile }) => {
    put('early', 1);
    void codeOf(readFile('/file').then((bytes) => put('late', bytes)));
  });
  await expect(jobs.run(hasty, null, { retries: 0 })).rejects.toThrow(/returned while readFile/);
  await using kv = await Kv.open(simulated.cluster);
  expect(await kv.get('early')).toBeUndefined();
});

nodesTest('a task that kills its node fails in the end, though that uses no retry', async (simulated) => {
  const { cluster, open, task, until } = simulated;
  await using jobs = await open({ ttlMs: 1_000 });
  const nodes: string[] = [];
  const deadly = task((_, { node, sleep }) => nodes.push(node) && sleep(60_000));
  const result = begun(jobs.run(deadly, null, { retries: 0 }));
  for (const at of range(10)) {
    await until(() => nodes.length > at);
    await cluster.faults.restart(nodes[at] ?? '');
  }
  await expect(result).rejects.toThrow(/after 10 attempts: its worker was lost 10 times/);
});

calmTest('long tasks that follow short ones are spread over all nodes', async ({ cluster, open, task }) => {
  await using jobs = await open();
  const startedAtMs = cluster.clock.nowMs();
  await take(jobs.map(task(sleepFor), [...Array(500).fill(0), ...Array(6).fill(10_000)]));
  expect(cluster.clock.nowMs() - startedAtMs).toBeLessThan(12_000);
});

calmTest('a job does not wait for all the tasks of an earlier one', async ({ cluster, open, task }) => {
  await using jobs = await open();
  const sleep = task(sleepFor);
  void begun(take(jobs.map(sleep, Array(100).fill(1_000))));
  await cluster.sleep(100);
  expect(await jobs.run(sleep, 1, { timeoutMs: 1_500 })).toBe(1);
});

calmTest('large results make the window small', async ({ open, task }) => {
  await using jobs = await open();
  let read = 0;
  function* inputs(): Generator<number> {
    for (;;) yield ++read;
  }
  const large = task(() => new Uint8Array(2 ** 19));
  await take(jobs.map(large, inputs()), 20);
  expect(read).toBeLessThanOrEqual(20 + 36);
});

nodesTest('after close no lease is left, so nothing is renewed', async ({ cluster, open, task }) => {
  const jobs = await open();
  await jobs.run(task(sleepFor), 1);
  await jobs.close();
  await cluster.sleep(1_000);
  const root = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
  const next = Number(await root.propose([commandKind.grant, 1_000]));
  for (const lease of range(next))
    expect(await root.propose([commandKind.renew, lease])).toMatchObject({ refused: 'ERR_LEASE_EXPIRED' });
});

calmTest(
  'jobs leave the layout open, and a task can put into a sharded store',
  async ({ cluster, open, task }) => {
    await using jobs = await open();
    const write = task((key: string | null, { put }) => (key === null ? 'nothing' : put(key, 1)));
    await jobs.run(write, null);
    await using kv = await Kv.open(cluster, { shards: 2 });
    await jobs.run(write, 'key');
    expect((await kv.get('key'))?.value).toBe(1);
  },
);

calmTest('a put before any Kv was opened makes the store unsharded', async ({ cluster, open, task }) => {
  await using jobs = await open();
  const write = task((_, { put }) => put('key', 1));
  await jobs.run(write, null);
  await expect(Kv.open(cluster, { shards: 2 })).rejects.toThrow(/allowed: 1,/);
});

calmTest('a task that passes a limit fails, and is told which', async ({ open, task }) => {
  await using jobs = await open();
  const megabyte = 'x'.repeat(2 ** 20);
  const cases: [RegExp, (context: SimulatedTaskContext) => unknown][] = [
    [/option key/, ({ put }) => put('', 1)],
    [/at most 1000 keys/, ({ put }) => range(1_001).map((at) => put(`${at}`, 1))],
    [/4194304 bytes/, ({ put }) => range(4).map((at) => put(`${at}`, megabyte))],
    [/at most 1024 bytes/, ({ progress }) => progress(megabyte)],
    [/at most 1048576 bytes/, () => `${megabyte}x`],
    [/cannot be encoded as MessagePack/, () => new WeakMap()],
    [/attempt: \uFFFD/, () => Promise.reject('\uD800')],
  ];
  for (const [message, code] of cases) {
    const module = task((_, context) => code(context));
    await expect(jobs.run(module, null, { retries: 0 })).rejects.toThrow(message);
  }
});

nodesTest('bad arguments are refused', async ({ cluster, open, task }) => {
  const wrong = (value: unknown) => value as never;
  const openings = [{ concurrency: 0 }, { ttlMs: 10 }, { heapMiB: 1 }, { threads: 2 }];
  for (const options of openings) expect(await codeOf(open(wrong(options)))).toBe('ERR_OPTION_INVALID');
  await using jobs = await open();
  await using _again = await Jobs.open(cluster);
  const module = task(sleepFor);
  const calls = [
    () => open({ concurrency: 3 }),
    () => Jobs.open(wrong(undefined)),
    () => jobs.run(wrong('./task.js'), 1),
    () => jobs.run(new URL('data:text/javascript,'), 1),
    () => jobs.run(new URL(`?${'x'.repeat(1_024)}`, module), 1),
    () => jobs.run(module, new Uint8Array(2 ** 20 + 1)),
    ...[{ retries: -1 }, { retries: 101 }, { id: '' }, { onProgress: 1 }, { ordered: true }].map(
      (options) => () => jobs.run(module, 1, wrong(options)),
    ),
    ...[null, 5, 'text', {}].map((inputs) => async () => jobs.map(module, wrong(inputs))),
    async () => jobs.map(module, [], wrong({ ordered: 1 })),
    async () => jobs.map(module, [], wrong({ id: 'a' })),
  ];
  for (const call of calls) expect(await codeOf(call()), String(call)).toBe('ERR_OPTION_INVALID');
  expect(await codeOf(jobs.run(module, 1, { signal: AbortSignal.abort() }))).toBe('ERR_ABORTED');
});
