// @module-tag slow
/** What is particular to `threads: false`. The tests of what all jobs promise run with that option too. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { defineTask, Jobs, type JobsOptions, Kv, serviceStateMachines } from '../../src/index.ts';
import { range } from '../contract/steps.ts';
import { inWorld, taskUrl, withTask } from './jobs-in-a-world.ts';

test.each([
  [{}, 100],
  [{ concurrency: 10_000 }, 10_000],
])('with %o, %i tasks run at once, from any queue', (options, expected) =>
  inWorld(async ({ world, cluster }) => {
    let running = 0;
    await using jobs = await Jobs.open(cluster, {
      ...options,
      ...withTask(() => new Promise(() => (running += 1))),
    });
    for (const _ of range(expected / 100 + 1))
      await Promise.all(range(100).map((at) => jobs.enqueue(taskUrl, null, { queue: `q${at % 3}` })));
    await world.sleep(3_000);
    expect(running).toBe(expected);
  }),
);

test('a task that ignores its signal loses its slot, is named, and has no later effect', () =>
  inWorld(async ({ world, cluster, warnings }) => {
    let attempts = 0;
    const options = withTask(async (_, { put, progress }) => {
      const attempt = ++attempts;
      if (attempt === 2) progress(attempt);
      // The first attempt returns while the second one runs.
      await world.sleep(attempt === 1 ? 7_000 : 3_000);
      if (attempt === 1) progress(attempt);
      put(`by/${attempt}`, true);
      return attempt;
    });
    await using jobs = await Jobs.open(cluster, { ...options, concurrency: 1 });
    const told: unknown[] = [];
    const onProgress = (value: unknown) => told.push(value);
    expect(await jobs.run(taskUrl, null, { id: 'deaf', attemptTimeoutMs: 4_000, onProgress })).toBe(2);
    await using kv = await Kv.open(cluster);
    expect([told, await kv.get('by/1'), await kv.count('by/')]).toEqual([[2], undefined, 1]);
    expect(warnings[0]).toMatch(/no-such-file\.js of the job "deaf" still runs 1000 ms after it was aborted/);
  }));

test('close hands back the job of a task that never ends', () =>
  inWorld(async ({ world, cluster }) => {
    const jobs = await Jobs.open(cluster, {
      ...withTask(() => new Promise(() => undefined)),
      ttlMs: 600_000,
    });
    const id = await jobs.enqueue(taskUrl, null, { retries: 0 });
    await world.sleep(1_000);
    expect((await jobs.get(id))?.state).toBe('running');
    await jobs.close();
    await using next = await Jobs.open(
      cluster,
      withTask(() => 'done'),
    );
    expect(await next.wait(id, { timeoutMs: 1_000 })).toBe('done');
  }));

test('a batch of tasks that compute lets the worker renew its lease', () =>
  inWorld(async ({ world, cluster }) => {
    let attempts = 0;
    const options = withTask(() => ++attempts <= 100 && world.spend(100));
    await using jobs = await Jobs.open(cluster, { ...options, ttlMs: 2_000 });
    const ids = await Promise.all(range(100).map(() => jobs.enqueue(taskUrl, null, { delayMs: 500 })));
    await Promise.all(ids.map((id) => jobs.wait(id)));
    expect(attempts).toBe(100);
  }));

test('neither a task nor its abort listener runs in the context of a request or of another task', async () => {
  const requests = new AsyncLocalStorage<string>();
  const seen = new Set<string | undefined>();
  const options = withTask((waits: boolean, { signal }) => {
    seen.add(requests.getStore());
    requests.enterWith('a task');
    return (
      waits &&
      new Promise((end) => signal.addEventListener('abort', () => end(seen.add(requests.getStore()).size)))
    );
  });
  await requests.run('a request', () =>
    inWorld(async ({ cluster }) => {
      await using jobs = await Jobs.open(cluster, { ...options, concurrency: 1 });
      await Promise.all(range(50).map(() => jobs.run(taskUrl, false)));
      await expect(jobs.run(taskUrl, true, { attemptTimeoutMs: 100, retries: 0 })).rejects.toThrow(
        'timed out',
      );
    }),
  );
  requests.disable();
  expect([...seen]).toEqual([undefined]);
});

test('a replacement applies to either spelling of its URL', () =>
  inWorld(async ({ cluster }) => {
    await using jobs = await Jobs.open(
      cluster,
      withTask(() => 'replaced'),
    );
    expect(await jobs.run(new URL('no-such-file.ts', taskUrl), null)).toBe('replaced');
  }));

const replacing = withTask(() => null);

test.each<[JobsOptions, JobsOptions, number]>([
  [replacing, {}, 1],
  [{}, replacing, 1],
  [{ work: ['a'] }, replacing, 1],
  [{ ...replacing, work: ['a', 'b'] }, { work: ['b'] }, 1],
  [{ ...replacing, work: ['a'] }, { work: ['b'] }, 0],
  [replacing, { work: [] }, 0],
  [{ threads: false }, replacing, 1],
  [replacing, replacing, 0],
])('only workers that would bypass modules are refused, case %#', (first, second, count) =>
  inWorld(async ({ cluster }) => {
    const refusalsOf = async (...opens: Promise<Jobs>[]) => {
      const outcomes = await Promise.allSettled(opens);
      for (const one of outcomes) if (one.status === 'fulfilled') await one.value.close();
      return outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason.message] : []));
    };
    const expected = Array(count).fill(expect.stringContaining('Close the other Jobs first'));
    const opened = Jobs.open(cluster, first);
    await opened;
    expect(await refusalsOf(opened, Jobs.open(cluster, second))).toEqual(expected);
    expect(await refusalsOf(Jobs.open(cluster, first), Jobs.open(cluster, second))).toEqual(expected);
    expect(await refusalsOf(Jobs.open(cluster, second))).toEqual([]);
  }),
);

test('an invalid option is rejected by its name', () =>
  inWorld(async ({ cluster }) => {
    const task = defineTask(() => null);
    for (const [option, options] of [
      ['threads', { threads: 4 }],
      ['concurrency', { concurrency: 10_001 }],
      ['concurrency', { threads: true, concurrency: 257 }],
      ['heapMiB', { heapMiB: 64 }],
      ['modules', { ...replacing, threads: undefined }],
      ['modules', { modules: null }],
      ['modules', { modules: new Map([[taskUrl.href, task]]) }],
      ['modules', { modules: { './mail.js': task } }],
      [`modules[${taskUrl}]`, { modules: { [taskUrl.href]: () => null } }],
    ] as const)
      await expect(Jobs.open(cluster, { threads: false, ...options } as never)).rejects.toMatchObject({
        code: 'ERR_OPTION_INVALID',
        details: { option },
      });
  }));

test('simulateCluster asks for the option, and imports a module without changing the run', async () => {
  const simulate = () =>
    simulateCluster({ seed: 1, faults: false, stateMachines: serviceStateMachines }, async (cluster) => {
      for (const options of [{}, { work: ['default'] }])
        await expect(Jobs.open(cluster, options)).rejects.toThrow('threads: false');
      await using jobs = await Jobs.open(cluster, { threads: false });
      expect(await jobs.run(new URL('../compute/task.mjs', taskUrl), ['echo', 7])).toBe(7);
      for (const url of [taskUrl, new URL('../compute/no-task.mjs', taskUrl)])
        await expect(jobs.run(url, null)).rejects.toMatchObject({ code: 'ERR_MODULE_INVALID' });
    });
  expect((await simulate()).traceChecksum).toBe((await simulate()).traceChecksum);
});

test('a task can use its Jobs during a drain, and nothing can afterwards', () =>
  inWorld(async ({ world, cluster }) => {
    const enqueueLater = (): Promise<string> => jobs.enqueue(taskUrl, null, { id: 'next' });
    const jobs = await Jobs.open(
      cluster,
      withTask(() => world.sleep(3_000).then(enqueueLater)),
    );
    const id = await jobs.enqueue(taskUrl, null, { retries: 0 });
    await world.sleep(1_000);
    await jobs.close({ drainMs: 20_000 });
    await expect(enqueueLater()).rejects.toMatchObject({ code: 'ERR_STOPPED' });
    await using reader = await Jobs.open(cluster, { work: [] });
    expect(await reader.get(id)).toMatchObject({ state: 'completed', result: 'next', attempts: 1 });
  }));

test.each([
  ['a drain', (jobs: Jobs) => jobs.close({ drainMs: 2_000 })],
  ['close', (jobs: Jobs) => jobs.close({ drainMs: 0 })],
  ['disposal', (jobs: Jobs) => jobs[Symbol.asyncDispose]()],
])('%s uses up no retry of a task that waits for another job', (_, end) =>
  inWorld(async ({ world, cluster }) => {
    const jobs: Jobs = await Jobs.open(
      cluster,
      withTask(() => jobs.wait('other')),
    );
    await jobs.enqueue(taskUrl, null, { id: 'other', delayMs: 600_000 });
    const id = await jobs.enqueue(taskUrl, null, { retries: 0 });
    await world.sleep(1_000);
    await end(jobs);
    await using reader = await Jobs.open(cluster, { work: [] });
    expect(await reader.get(id)).toMatchObject({ state: 'waiting', attempts: 0, error: undefined });
  }),
);

test('a service that is closed during a drain uses up no retry, unlike one that was closed before', () =>
  inWorld(async ({ world, cluster }) => {
    const producer = await Jobs.open(cluster, { work: [] });
    await using reader = await Jobs.open(cluster, { work: [] });
    const options = withTask(() => world.sleep(3_000).then(() => producer.queues()));
    const worker = await Jobs.open(cluster, options);
    const id = await reader.enqueue(taskUrl, null, { retries: 0 });
    await world.sleep(1_000);
    await Promise.all([producer.close(), worker.close({ drainMs: 20_000 })]);
    expect(await reader.get(id)).toMatchObject({ state: 'waiting', attempts: 0, error: undefined });
    await using _next = await Jobs.open(cluster, options);
    await expect(reader.wait(id)).rejects.toThrow('this Jobs is closed');
  }));

test('a skip reaches the expiry of the result of run', () =>
  simulateCluster({ seed: 1, faults: false, stateMachines: serviceStateMachines }, async (cluster) => {
    let runs = 0;
    const jobs = await Jobs.open(
      cluster,
      withTask(() => ++runs),
    );
    for (const expected of [1, 1, 2]) {
      expect(await jobs.run(taskUrl, null, { id: 'rates' })).toBe(expected);
      await cluster.skip(3_000_000);
    }
  }));
