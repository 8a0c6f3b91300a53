// @module-tag slow
/** What each call of job queues does, on a simulated cluster without faults of its own. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { Kv, Locks, NonRetryableError, servicesGroupName } from '../../src/index.ts';
import * as cron from '../../src/jobs/queue/cron.ts';
import { codeOf, take } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { largeTuning, type SimulatedJobs, simulateJobs } from '../jobs/simulated-jobs.ts';

function calmTest(name: string, run: (simulated: SimulatedJobs) => Promise<void>): void {
  test(name, () => simulateJobs({ seed: 1, faults: false, tuning: largeTuning }, run));
  test(`threads: false: ${name}`, () =>
    simulateJobs({ seed: 1, faults: false, tuning: largeTuning, threads: false }, run));
}

calmTest('a job is seen in each of its states, and is gone after keepMs', async ({ cluster, open, task }) => {
  await using jobs = await open();
  const double = task(async (input: number, { progress, sleep }) => {
    progress('half');
    await sleep(1_000);
    return 2 * input;
  });
  const id = await jobs.enqueue(double, 21, { queue: 'math', delayMs: 1_000, keepMs: 5_000 });
  await jobs.configure('math', { paused: true });
  expect(await jobs.get(id)).toMatchObject({ id, queue: 'math', state: 'delayed', attempts: 0 });
  await cluster.sleep(3_000);
  const [queue] = await jobs.queues();
  expect(queue).toMatchObject({ name: 'math', waiting: 1, delayed: 0, paused: true });
  expect(Math.round((queue?.oldestWaitingMs ?? 0) / 1_000)).toBe(2);
  await jobs.configure('math', { paused: false });
  await cluster.sleep(500);
  expect(await jobs.get(id)).toMatchObject({ state: 'running', attempts: 1, progress: 'half' });
  expect([await jobs.remove(id), await jobs.retry(id), await jobs.wait(id)]).toEqual([false, false, 42]);
  const { enqueuedAtMs = 0, finishedAtMs = 0, ...job } = (await jobs.get(id)) ?? {};
  expect(job).toMatchObject({ state: 'completed', result: 42, error: undefined });
  expect(Math.round((finishedAtMs - enqueuedAtMs) / 1_000)).toBe(4);
  await cluster.sleep(6_500);
  expect([await jobs.get(id), await codeOf(jobs.wait(id)), await jobs.queues()]).toEqual([
    undefined,
    'ERR_NOT_FOUND',
    [],
  ]);
});

calmTest('higher priorities run first, and lists are in the order of creation', async ({ open, task }) => {
  await using jobs = await open();
  const ran: string[] = [];
  const note = task((name: string) => void ran.push(name));
  await jobs.configure('default', { concurrency: 1, paused: true });
  const priorities = { a: 0, b: 5, c: -1, d: 5, e: 0 };
  for (const [id, priority] of Object.entries(priorities)) await jobs.enqueue(note, id, { id, priority });
  await jobs.enqueue(note, 'f', { id: 'f', queue: 'other', runAt: new Date(2 ** 45) });
  const idsOf = async (options: object) => (await take(jobs.list(options))).map(({ id }) => id).join('');
  const filters = [{}, { limit: 2 }, { queue: 'other' }, { state: 'waiting' }, { limit: 0 }];
  expect(await Promise.all(filters.map(idsOf))).toEqual(['abcdef', 'ab', 'f', 'abcde', '']);
  await jobs.configure('default', { paused: false });
  await jobs.wait('c');
  expect(ran.join('')).toBe('bdaec');
});

calmTest(
  'failed attempts back off, time out or end the job, which can be retried',
  async ({ cluster, open, task }) => {
    await using jobs = await open();
    const starts: number[] = [];
    const flaky = task(() => {
      if (starts.push(cluster.clock.nowMs()) <= 4) throw new RangeError('no good');
      return 'done';
    });
    const id = await jobs.enqueue(flaky, null, {
      retries: 3,
      backoff: { delayMs: 1_000, delayMsMax: 3_000 },
    });
    await expect(jobs.wait(id)).rejects.toMatchObject({
      code: 'ERR_TASK_FAILED',
      cause: { name: 'RangeError' },
    });
    expect(starts.slice(1).map((atMs, at) => Math.round((atMs - (starts[at] ?? 0)) / 1_000))).toEqual([
      1, 2, 3,
    ]);
    expect(await jobs.get(id)).toMatchObject({ state: 'failed', attempts: 4, error: { message: /no good/ } });
    expect(await jobs.queues()).toMatchObject([{ failed: 1, failedAttempts: 4 }]);
    expect([await jobs.retry(id), await jobs.wait(id), await jobs.remove(id), await jobs.get(id)]).toEqual([
      true,
      'done',
      true,
      undefined,
    ]);

    const hang = task((_, { sleep }) => sleep(2 ** 30));
    const hung = await jobs.enqueue(hang, null, { attemptTimeoutMs: 500, retries: 1 });
    await expect(jobs.wait(hung)).rejects.toThrow(/after 2 attempts/);
    const decline = task(() => Promise.reject(new NonRetryableError('declined')));
    await expect(jobs.wait(await jobs.enqueue(decline, null))).rejects.toThrow(/after 1 attempt: declined/);
  },
);

calmTest(
  'cancelling stops the code, and what it then returns has no effect',
  async ({ cluster, open, task, until }) => {
    await using kv = await Kv.open(cluster);
    await using jobs = await open();
    const states: string[] = [];
    const long = task(async (_, { put, sleep, signal }) => {
      await sleep(states.push('begun') === 1 ? 60_000 : 2_000);
      put('aborted', signal.aborted);
      states.push('ended');
    });
    const id = await jobs.enqueue(long, null);
    const waiting = codeOf(jobs.wait(id));
    expect(await codeOf(jobs.wait(id, { timeoutMs: 500 }))).toBe('ERR_ASK_TIMEOUT');
    expect([await jobs.cancel(id), await jobs.cancel(id), await waiting]).toEqual([
      true,
      false,
      'ERR_ABORTED',
    ]);
    await jobs.retry(id);
    await until(() => states.length === 3);
    expect(await kv.get('aborted')).toBeUndefined();
    await jobs.wait(id);
    expect((await kv.get('aborted'))?.value).toBe(false);
  },
);

calmTest(
  'all jobs of a queue and state are changed in one call, except later ones',
  async ({ open, task }) => {
    await using jobs = await open();
    const nothing = task(() => undefined);
    const queue = 'mail';
    await jobs.configure(queue, { paused: true });
    await Promise.all(range(1_100).map(() => jobs.enqueue(nothing, null, { queue })));
    for (const name of [queue, 'other'])
      await jobs.enqueue(nothing, null, { queue: name, delayMs: 3_600_000 });
    const later: Promise<string>[] = [];
    const onProgress = () => void later.push(jobs.enqueue(nothing, null, { queue }));
    expect(await jobs.cancelAll({ queue, state: 'waiting', onProgress })).toBe(1_100);
    expect(await Promise.all(later)).toHaveLength(2);
    expect(await jobs.retryAll({ queue, state: 'cancelled' })).toBe(1_100);
    expect(await jobs.cancelAll({ queue, state: 'delayed' })).toBe(1);
    expect(await jobs.removeAll({ queue, state: 'cancelled' })).toBe(1);
    expect(await jobs.queues()).toMatchObject([{ waiting: 1_102, delayed: 0, cancelled: 0 }, { delayed: 1 }]);
    await expect(jobs.removeAll({ queue, state: 'waiting' })).rejects.toThrow(/completed, failed, cancelled/);
    expect(await codeOf(jobs.retryAll(undefined as never))).toBe('ERR_OPTION_INVALID');
  },
);

calmTest('every wait gets its result with keepMs: 0', async ({ open, task }) => {
  await using jobs = await open();
  const echo = task((input: number, { sleep }) => sleep(40).then(() => input));
  const options = { keepMs: 0, delayMs: 1_000 };
  const ids = await Promise.all(range(1_000).map((at) => jobs.enqueue(echo, at, options)));
  expect(await Promise.all(ids.map((id) => jobs.wait(id)))).toEqual(range(1_000));
});

calmTest('run and enqueue share their ids', async ({ open, task, until }) => {
  await using jobs = await open();
  let calls = 0;
  const second = task((input: string) => (++calls === 1 ? Promise.reject(new Error('not yet')) : input));
  expect(await codeOf(jobs.run(second, 'a', { id: 'ran', retries: 0 }))).toBe('ERR_TASK_FAILED');
  expect(await jobs.enqueue(second, 'a', { id: 'ran' })).toBe('ran');
  expect(await codeOf(jobs.enqueue(second, 'b', { id: 'ran' }))).toBe('ERR_CONFLICT');
  expect(await take(jobs.list({ state: 'failed' }))).toMatchObject([{ id: 'ran', attempts: 1 }]);
  expect([await jobs.retry('ran'), await jobs.run(second, 'a', { id: 'ran' }), calls]).toEqual([
    true,
    'a',
    2,
  ]);
  expect(await codeOf(jobs.run(second, 'b', { id: 'ran' }))).toBe('ERR_CONFLICT');

  const hang = task((_, { sleep }) => sleep(++calls * 60_000));
  const hung = codeOf(jobs.run(hang, null, { id: 'hung' }));
  await until(() => calls === 3);
  expect(await take(jobs.list({ state: 'running' }))).toMatchObject([{ id: 'hung' }]);
  expect([await jobs.cancel('hung'), await hung]).toEqual([true, 'ERR_ABORTED']);
  expect([(await jobs.get('hung'))?.state, await jobs.remove('hung')]).toEqual(['cancelled', true]);
});

calmTest(
  'a long backlog holds up neither another queue, nor a limited one, nor run',
  async ({ open, task }) => {
    await using jobs = await open();
    const short = task((_, { sleep }) => sleep(20));
    await jobs.configure('limited', { concurrency: 1 });
    await Promise.all(range(1_200).map(() => jobs.enqueue(short, null, { queue: 'bulk' })));
    for (const queue of ['other', 'limited']) await jobs.wait(await jobs.enqueue(short, null, { queue }));
    await jobs.run(short, null);
    expect((await jobs.queues())[0]?.waiting).toBeGreaterThan(100);
    expect(await take(jobs.list({ queue: 'bulk' }))).toHaveLength(1_200);
  },
);

for (const layout of [{}, { shards: 1, replicas: 3 }, { shards: 3 }])
  calmTest(
    `a transaction enqueues all its jobs or none, with ${JSON.stringify(layout)}`,
    async ({ cluster, open, task }) => {
      await using kv = await Kv.open(cluster, layout);
      await using locks = await Locks.open(cluster);
      await using jobs = await open();
      const echo = task((input: number) => input);
      const place = (id: string, input: number, options = {}) =>
        kv.transact(async (t) => {
          t.put(`order ${id}`, input);
          await jobs.enqueue(echo, input, { transaction: t, id });
        }, options);
      const lock = await locks.acquire('guard');
      await place('a', 1, { lock });
      expect(await codeOf(place('a', 2))).toBe('ERR_CONFLICT');
      await lock.release();
      expect(await codeOf(place('b', 3, { lock }))).toBe('ERR_LEASE_EXPIRED');
      await kv.transact((t) => jobs.enqueue(echo, 4, { transaction: t, id: 'alone' }));
      await kv.transact(async (t) =>
        jobs.enqueue(echo, (await t.get('order a'))?.value, { transaction: t, id: 'read' }),
      );
      const ended = await kv.transact((t) => ({ t }));
      expect(await codeOf(jobs.enqueue(echo, 5, { transaction: ended.t }))).toBe('ERR_STOPPED');
      expect((await take(kv.list('order'))).map(({ value }) => value)).toEqual([1]);
      const ids = (await take(jobs.list())).map(({ id }) => id);
      expect([ids, await Promise.all(ids.map((id) => jobs.wait(id)))]).toEqual([
        ['a', 'alone', 'read'],
        [1, 4, 1],
      ]);
    },
  );

calmTest(
  'a schedule skips ticks while its job runs, and missed ticks make one job',
  async ({ cluster, open, task }) => {
    await using jobs = await open();
    const sleep = task((durationMs: number, context) => context.sleep(durationMs));
    const count = async (queue: string) => (await take(jobs.list({ queue }))).length;
    await jobs.schedule('slow', sleep, 25_000, { queue: 'slow', everyMs: 10_000 });
    const before = await jobs.schedules();
    await cluster.sleep(5_000);
    await jobs.schedule('slow', sleep, 25_000, { queue: 'slow', everyMs: 10_000 });
    expect(await jobs.schedules()).toEqual(before);
    await cluster.sleep(37_000);
    expect([await count('slow'), await jobs.unschedule('slow'), await jobs.unschedule('slow')]).toEqual([
      2,
      true,
      false,
    ]);

    await jobs.schedule('hourly', sleep, 0, { queue: 'hourly', cron: '0 * * * *', timezone: 'Asia/Kolkata' });
    const [{ nextAtMs = 0 } = {}] = await jobs.schedules();
    expect(nextAtMs % 3_600_000).toBe(1_800_000);
    for (const node of cluster.nodes) cluster.faults.jumpClock(node, 5 * 3_600_000);
    await cluster.sleep(10_000);
    expect(await count('hourly')).toBe(1);
    expect(await jobs.schedules()).toMatchObject([
      { nextAtMs: nextAtMs + 5 * 3_600_000, lastJobId: `hourly@${nextAtMs}` },
    ]);
  },
);

calmTest('a leader whose clock is ahead starts nothing early', async ({ cluster, open, task }) => {
  await using jobs = await open();
  const nothing = task(() => undefined);
  const id = await jobs.enqueue(nothing, null, { delayMs: 3_600_000 });
  await jobs.schedule('hourly', nothing, null, { everyMs: 3_600_000 });
  cluster.faults.jumpClock(await cluster.leader(servicesGroupName), 2 * 3_600_000);
  await cluster.sleep(10_000);
  expect(await take(jobs.list())).toMatchObject([{ id, state: 'delayed' }]);
});

calmTest(
  'delayed, paused and kept jobs and schedules leave an idle cluster idle',
  async ({ cluster, open, task }) => {
    await using jobs = await open();
    const nothing = task(() => undefined);
    await jobs.wait(await jobs.enqueue(nothing, null));
    await jobs.configure('paused', { paused: true });
    await jobs.enqueue(nothing, null, { queue: 'paused' });
    await jobs.enqueue(nothing, null, { delayMs: 3_600_000 });
    await jobs.schedule('daily', nothing, null, { everyMs: 86_400_000 });
    const root = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
    const applied = () => Object.values(root.status().nodes).map((node) => node.appliedIndex);
    await cluster.sleep(15_000);
    const before = applied();
    await cluster.sleep(30_000);
    expect([before.length, applied()]).toEqual([3, before]);
  },
);

calmTest('invalid arguments are rejected with their names', async ({ open, task }) => {
  await using jobs = await open();
  const nothing = task(() => undefined);
  const calls = {
    delayMs: () => jobs.enqueue(nothing, null, { delayMs: 1, runAt: new Date() }),
    runAt: () => jobs.enqueue(nothing, null, { runAt: new Date(Number.NaN) }),
    priority: () => jobs.enqueue(nothing, null, { priority: 0.5 }),
    backoff: () => jobs.enqueue(nothing, null, { backoff: 5 as never }),
    transaction: () => jobs.enqueue(nothing, null, { transaction: {} as never }),
    task: () => jobs.enqueue('task.js' as never, null),
    id: () => jobs.get(''),
    state: async () => jobs.list({ state: 'done' as never }),
    'rateLimit.perMs': () => jobs.configure('mail', { rateLimit: { max: 1 } as never }),
    cron: () => jobs.schedule('name', nothing, null, { cron: '61 * * * *' }),
    timezone: () => jobs.schedule('name', nothing, null, { cron: '* * * * *', timezone: 'Mars/Olympus' }),
    everyMs: () => jobs.schedule('name', nothing, null, { everyMs: 0 }),
    work: () => open({ work: 'mail' as never }),
  };
  for (const [option, call] of Object.entries(calls))
    await expect(call()).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID', details: { option } });
  await expect(jobs.schedule('name', nothing, null, { cron: '0 0 30 2 *' })).rejects.toThrow(
    /no future date/,
  );
  await expect(
    jobs.schedule('name', nothing, null, { cron: '* * * * *', runAt: new Date(8.64e15) }),
  ).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
  expect(await jobs.schedules()).toEqual([]);
});

calmTest('an ambiguous timing is refused, unless the schedule already has it', async ({ open, task }) => {
  await using jobs = await open();
  const report = task((input: number) => input);
  const timing = { cron: '0 9 * * *', timezone: 'BST' };
  // The first call stands for an earlier release, which had no such check.
  const check = vi.spyOn(cron, 'ambiguityOf').mockReturnValueOnce(undefined);
  onTestFinished(() => check.mockRestore());
  await jobs.schedule('old', report, 1, timing);
  await jobs.schedule('old', report, 2, timing);
  expect(await codeOf(jobs.schedule('new', report, 1, timing))).toBe('ERR_OPTION_INVALID');
  expect(await codeOf(jobs.schedule('old', report, 1, { ...timing, timezone: 'IST' }))).toBe(
    'ERR_OPTION_INVALID',
  );
});
