// @module-tag slow
/** The replicated state of job queues: its limits, and that a snapshot holds all of it. */
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import type { News, Report, Taken } from '../../src/format/job-messages.ts';
import { failureOf } from '../../src/format/job-messages.ts';
import { commandKind } from '../../src/format/message.ts';
import { awaitedMark, type QueueTerms } from '../../src/format/queue-messages.ts';
import { defaultHistoryLimits } from '../../src/state/history.ts';
import { MachineContext } from '../../src/state/machine-context.ts';
import { pack, unpack } from '../../src/state/queue/packed-job.ts';
import { QueueTable, queueLimits } from '../../src/state/queue/queue-table.ts';
import { ServicesState } from '../../src/state/services-state.ts';
import { runRandomQueueCommands } from './random-queue-commands.ts';

const terms: QueueTerms = ['mail', 'task.js', 0, 0, 0, 0, 0, 60_000];

function tableWith(limits: Partial<typeof queueLimits>, version = 4) {
  const context = new MachineContext();
  context.version = version;
  const table = new QueueTable(context, () => undefined, { ...queueLimits, ...limits });
  const setTime = (ms: number): void => {
    context.wall.advance({ ms, isAgreed: true }, true);
    table.advance();
  };
  setTime(1_000);
  return { table, setTime };
}

function take(
  table: QueueTable,
  count: number,
  idle: number,
  queues: string[] | null,
  skipped: string[] = [],
) {
  return table.take({ lease: 7, count, idle, queues, skipped });
}

const orderOf = (id: string, input = '', queue = 'mail') =>
  [id, '', input, 0, 0, terms.with(0, queue) as never] as const;

test('there is no room past the limits on jobs, bytes and queues, until a job has finished', () => {
  const { table } = tableWith({ unfinishedMax: 2, unfinishedBytesMax: 2_000, queuesMax: 1 });
  const first = table.create(orderOf('a'));
  const codeOf = (...orders: ReturnType<typeof orderOf>[]) => table.checkRoom(orders)?.refused;
  expect(codeOf(orderOf('b'))).toBeUndefined();
  expect(codeOf(orderOf('b'), orderOf('c'))).toBe('ERR_OVERLOADED');
  expect(codeOf(orderOf('b', 'x'.repeat(1_600)))).toBe('ERR_OVERLOADED');
  expect(codeOf(orderOf('b', '', 'other'))).toBe('ERR_OVERLOADED');
  table.cancel(first);
  expect(codeOf(orderOf('b'), orderOf('c'))).toBeUndefined();
});

test('the jobs that finished first go when the results exceed their budget', () => {
  const { table, setTime } = tableWith({ finishedBytesMax: 3_000 });
  for (const id of 'abc') table.create(orderOf(id));
  for (const [at, [ticket]] of take(table, 3, 3, null).reverse().entries()) {
    setTime(2_000 + at);
    table.report(ticket, ['complete', 'x'.repeat(1_000), []]);
  }
  expect([...'abc'].map((id) => table.index.withId(id)?.state)).toEqual([
    'completed',
    'completed',
    undefined,
  ]);
});

const completed: News = ['complete', null, []];
const failed: News = ['fail', failureOf('')];
const notLoaded: News = ['invalid', { ...failureOf('no such file'), isOfWorker: true }];

function runNext(table: QueueTable, news: News): void {
  for (const [ticket] of take(table, 1, 1, null)) table.report(ticket, news);
}

test('200 MiB of results that actors await outlast the budgets and their keepMs, until they are released', () => {
  const { table, setTime } = tableWith({}, 5);
  const ids = Array.from({ length: 200 }, (_, at) => String(at));
  const result = 'x'.repeat(2 ** 20);
  for (const id of ids) {
    table.create([id, awaitedMark, '', 0, 0, terms]);
    runNext(table, ['complete', result, []]);
  }
  setTime(1_000_000);
  expect(table.index.byNumber.size).toBe(200);
  for (const id of ids) table.release(id);
  setTime(1_000_001);
  expect([table.index.byNumber.size, table.index.unfinishedBytes]).toEqual([0, 0]);
});

const idsIn = (table: QueueTable): string => Array.from(table.index.range(), ([, { id }]) => id).join('');

// Jobs with capital letters fail, and three jobs fit.
test.each([
  [3, 'Abcde', 'cde'],
  [4, 'Abcde', 'Ade'],
  [4, 'ABCde', 'BCe'],
  [9, 'aBCD', 'BCD'],
  [10, 'aBCD', 'aCD'],
  [10, 'Abcde', 'Ade'],
])('version %i evicts from %s all but %s', (version, ids, kept) => {
  const { table } = tableWith({ finishedBytesMax: 900, resultBytesMin: 300 }, version);
  for (const id of ids) {
    table.create(orderOf(id));
    runNext(table, id < 'a' ? failed : completed);
  }
  expect(idsIn(table)).toBe(kept);
});

test.each([
  [3, 'abcde'],
  [4, 'abe'],
])('version %i keeps %s, of which a has a chosen id and b a long keepMs', (version, kept) => {
  const { table } = tableWith({ routineBytesMax: 300 }, version);
  table.create(['a', 'hash', '', 0, 0, terms]);
  table.create(['b', '', '', 0, 0, terms.with(7, 86_400_000) as never]);
  for (const id of 'cde') table.create(orderOf(id));
  for (const _ of 'abcde') runNext(table, completed);
  expect(idsIn(table)).toBe(kept);
});

test('a full quota takes the oldest completed jobs, but none with a chosen id, a long keepMs or a fresh result', () => {
  const { table, setTime } = tableWith({});
  table.create(['a', 'hash', '', 0, 0, terms]);
  table.create(['b', '', '', 0, 0, terms.with(7, 86_400_000) as never]);
  for (const id of 'Cdefg') table.create(orderOf(id));
  for (const id of 'abCdef') runNext(table, id === 'C' ? failed : completed);
  expect(table.spareJobs(0)).toEqual([]);
  setTime(2_000);
  expect([900, 600, 0].map((bytes) => table.spareJobs(bytes).join(''))).toEqual(['', 'de', 'def']);
});

test.each([
  [3, 1_000],
  [4, 2_000],
])('version %i removes a job with keepMs: 0 that finished at 1000 ms at %i ms', (version, atMs) => {
  const { table } = tableWith({}, version);
  table.create(['a', '', '', 0, 0, terms.with(7, 0) as never]);
  runNext(table, completed);
  expect(table.dueAtMs).toBe(atMs);
});

test.each([
  [3, 'failed'],
  [4, 'waiting'],
])('under version %i, a job whose module was not loaded is %s', (version, state) => {
  const { table } = tableWith({}, version);
  table.create(orderOf('a'));
  runNext(table, notLoaded);
  expect(table.index.withId('a')?.state).toBe(state);
});

test('a worker that skips a module takes the other jobs of all queues in their order', () => {
  const { table } = tableWith({});
  const jobs = [
    ['a', 'new.js', 0],
    ['b', 'new.js', 9],
    ['b', 'x.js', 0],
    ['b', 'y.js', 1],
    ['c', 'x.js', 0],
  ] as const;
  for (const [at, job] of jobs.entries()) table.create([`${at}`, '', at, 0, 0, [...job, 0, 0, 0, 0, 0]]);
  expect(take(table, 9, 9, null, ['new.js']).map((assignment) => assignment[4])).toEqual([3, 4, 2]);
  expect([
    table.hasOpen({ queues: null, skipped: ['new.js'] }),
    table.hasOpen({ queues: null, skipped: [] }),
  ]).toEqual([false, true]);
});

test('a schedule whose task was renamed does not wait for the job that no worker can load', () => {
  const state = new ServicesState(defaultHistoryLimits);
  const entry = { leaseTimeMs: 0, notify: () => undefined };
  const tickWith = (module: string, ms: number): void => {
    const order = { name: 'digest', hash: module, timing: 1_000, input: 1, delayMs: 0, runAtMs: 0 };
    state.apply([commandKind.schedule, { ...order, terms: terms.with(1, module) as never }], entry);
    state.advanceWallTime({ ms, isAgreed: true }, entry, true);
  };
  tickWith('old.js', 1_000);
  const lease = state.apply([commandKind.grant, 1_000], entry) as number;
  const { assignments } = state.apply([commandKind.workOn, lease, [], 1, 1, null], entry) as Taken;
  const reports = assignments.map(([ticket]): Report => [ticket, 0, 1, notLoaded]);
  state.apply([commandKind.workExcept, lease, reports, 1, 1, null, ['old.js']], entry);
  tickWith('old.js', 2_000);
  tickWith('new.js', 3_000);
  expect(state.query(['jobs', null, null, 0, 9])).toMatchObject({
    jobs: [
      { module: 'old.js', state: 'cancelled' },
      { module: 'new.js', state: 'waiting' },
    ],
  });
});

test('a waiting job is kept packed, and comes back unchanged', () => {
  const { table } = tableWith({});
  const bytes = [0, 192, 193].map((length) => Uint8Array.from({ length }, (_, at) => 255 - at));
  for (const [at, value] of [null, false, 0.5, '€', ...bytes].entries()) {
    const job = table.create([`${at}`, '', value, at, 0, terms]);
    expect(table.index.byNumber.get(job.number)).toHaveProperty('text');
    expect(unpack(job.number, pack(job))).toStrictEqual(job);
  }
});

test('the window of a rate limit slides', () => {
  const { table, setTime } = tableWith({});
  table.configure('mail', { rateLimit: [3, 1_000] });
  for (const id of 'abcdefghi') table.create(orderOf(id));
  const takenAt = (ms: number, count: number): number => {
    setTime(ms);
    return take(table, count, count, null).length;
  };
  expect([takenAt(1_000, 1), takenAt(1_900, 9), takenAt(1_999, 9), table.dueAtMs]).toEqual([1, 2, 0, 2_000]);
  expect([takenAt(2_000, 9), takenAt(2_899, 9), takenAt(2_900, 9)]).toEqual([1, 0, 2]);
});

test('workers that name their queues do not change the turn of other workers', () => {
  const { table } = tableWith({});
  for (const queue of 'aabbzzz') table.create(orderOf(`job ${table.index.byNumber.size}`, '', queue));
  const queuesTaken = [null, ['z'], null, ['z'], ['b', 'a']].map((names) =>
    take(table, names?.length ?? 1, 1, names).map(([ticket]) => table.queueOf(ticket)),
  );
  expect(queuesTaken.flat().join('')).toBe('azbzba');
});

test('a snapshot keeps the starts of a rate limit that was removed while the clocks disagreed', () => {
  const context = new MachineContext();
  const table = new QueueTable(context, () => undefined);
  context.wall.advance({ ms: 1_000, isAgreed: false }, true);
  table.configure('mail', { concurrency: 9, rateLimit: [1, 1_000] });
  table.create(orderOf('a'));
  take(table, 1, 1, null);
  table.configure('mail', { rateLimit: [0, 0] });
  const restored = new QueueTable(context, () => undefined);
  for (const row of table.rows()) restored.add(row);
  expect([...restored.rows()]).toEqual([...table.rows()]);
});

test.each([
  [5, false],
  [6, true],
])('in version %i, a job that finished by a clock that was behind is still kept: %s', (version, isKept) => {
  const state = new ServicesState(defaultHistoryLimits, version);
  const entry = { leaseTimeMs: 0, notify: () => undefined };
  const existsAt = (ms: number): boolean => {
    state.advanceWallTime({ ms, isAgreed: true }, entry, true);
    return (state.query(['jobs', null, null, 0, 9]) as { jobs: unknown[] }).jobs.length === 1;
  };
  state.advanceWallTime({ ms: 1_000, isAgreed: false }, entry, false);
  state.apply([commandKind.enqueue, [['a', 'hash', 1, 0, 0, terms]]], entry);
  state.apply([commandKind.changeJob, 'a', 'cancel'], entry);
  expect([3_600_000, 3_659_000, 3_660_000].map(existsAt)).toEqual([isKept, isKept, false]);
});

test.each([
  [1, 4],
  [3, 7],
  [4, 8],
  [1, 10],
])(
  'a replica that restores snapshots continues like one that never does, seed %i, version %i',
  async (seed, version) => {
    expect(await runRandomQueueCommands(seed, true, version)).toBe(
      await runRandomQueueCommands(seed, false, version),
    );
  },
);

test('the commands of queues have the results that they had when logs were written', async () => {
  const told = await runRandomQueueCommands(1, false, 3);
  for (const state of ['delayed', 'running', 'completed', 'failed', 'cancelled'])
    expect(told).toContain(`"state":"${state}"`);
  expect(createHash('sha256').update(told).digest('hex')).toMatchInlineSnapshot(
    `"92caac9c922afd2161a83070d65721b0c61681bef2c1640b8b18378cf520fa72"`,
  );
});

test('version 6 has the results that it has in 0.5.0', async () => {
  const told = await runRandomQueueCommands(1, false, 6);
  expect(createHash('sha256').update(told).digest('hex')).toBe(
    '79596dd142deee0039f85b7b66817ca002c52b31aabb03af6ee6e9c0d0bb7493',
  );
});

test('version 7 has the results that it has in 0.6.0', async () => {
  const told = await runRandomQueueCommands(1, false, 7);
  expect(told).toContain('"suspect":');
  expect(createHash('sha256').update(told).digest('hex')).toBe(
    'bfe8845f32cbed37bbe703b94fe60f3b79ea700b884cdc70a751122272ca87d4',
  );
});

test('version 9 has the results that it has in 0.8.0', async () => {
  const told = await runRandomQueueCommands(1, false, 9);
  expect(createHash('sha256').update(told).digest('hex')).toBe(
    '64a0e1e26e1b33a677ad1be30255b5356e29584d7eb97bceedcfa5f68ab7424b',
  );
});

test('version 10 has the results that it has in 0.9.0', async () => {
  const told = await runRandomQueueCommands(1, false, 10);
  for (const part of ['"lacksResult":true', 'was cancelled. Call', 'has another runAt'])
    expect(told).toContain(part);
  expect(createHash('sha256').update(told).digest('hex')).toBe(
    'eaee2b27dff0b9131946b4a80c4de07e9941ca3f15aee80f6cbb24bf66e58d69',
  );
});

test('a malformed order changes nothing', () => {
  const state = new ServicesState(defaultHistoryLimits);
  const entry = { leaseTimeMs: 0, notify: () => undefined };
  const good = orderOf('good');
  const fields: readonly unknown[] = good;
  for (const bad of [
    fields.with(0, 7),
    fields.with(2, {}),
    fields.with(3, Number.NaN),
    fields.with(5, []),
  ] as unknown as (typeof good)[])
    expect(() => state.apply([commandKind.enqueue, [good, bad as never]], entry)).toThrow(/expected/);
  expect(state.query(['queues'])).toEqual([]);
});
