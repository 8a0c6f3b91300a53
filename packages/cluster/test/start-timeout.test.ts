/** How long a start waits for its nodes. */
import { CodedError, type ErrorCode } from '@quorate/core';
import { beforeEach, expect, test } from 'vitest';
import { type ManualClock, manualClock } from '../../core/test/manual-clock.ts';
import { openedInTime, requireOpened } from '../src/hosts/local/start-timeout.ts';

let clock: ManualClock;
beforeEach(() => {
  clock = manualClock();
});

const timeouts = { slowMs: 5_000, limitMs: 60_000 };
const never = new Promise<void>(() => undefined);
const opensAfter = (timeMs: number): Promise<void> =>
  new Promise((resolve) => void clock.after(timeMs, resolve));
const failsAfter = (timeMs: number): Promise<void> =>
  opensAfter(timeMs).then(() => Promise.reject(new Error('rot')));

/** The outcome of each opening in one word, and when the wait ended. */
async function wait(
  members: Promise<void>[],
  needed: number,
  joiners: Promise<void>[] = [],
): Promise<{ fates: string[]; atMs: number }> {
  const openings = [
    ...members.map((opened) => ({ node: 'member', opened, isMember: true })),
    ...joiners.map((opened) => ({ node: 'joiner', opened, isMember: false })),
  ];
  const waiting = openedInTime(openings, needed, timeouts, clock).then((outcomes) => ({
    fates: outcomes.map((outcome) => outcome?.status ?? 'late'),
    atMs: clock.nowMs(),
  }));
  await clock.advance(100_000);
  return Promise.race([waiting, Promise.resolve({ fates: ['still waiting'], atMs: 100_000 })]);
}

test('all that settle are waited for, in the order that they were given, and no longer', async () => {
  const members = [opensAfter(300), failsAfter(100), opensAfter(200)];
  expect(await wait(members, 2)).toEqual({ fates: ['fulfilled', 'rejected', 'fulfilled'], atMs: 300 });
});

test('once enough have opened, the others have only the short timeout', async () => {
  const members = [opensAfter(20_000), never, opensAfter(100), failsAfter(200), opensAfter(40_000)];
  const fates = ['fulfilled', 'late', 'fulfilled', 'rejected', 'late'];
  expect(await wait(members, 2)).toEqual({ fates, atMs: 20_000 + timeouts.slowMs });
});

test('those that were slow get their time also when the limit passes meanwhile', async () => {
  const members = [opensAfter(59_000), opensAfter(100), opensAfter(62_000)];
  expect(await wait(members, 2)).toEqual({ fates: ['fulfilled', 'fulfilled', 'fulfilled'], atMs: 62_000 });
});

test('while fewer have opened than are needed a log may be long, but there is an end', async () => {
  const fates = ['fulfilled', 'late', 'late'];
  expect(await wait([opensAfter(100), never, never], 2)).toEqual({ fates, atMs: timeouts.limitMs });
});

test('who opens after the limit is late, and nobody begins to wait again', async () => {
  const openings = [opensAfter(100), opensAfter(61_000), never];
  const waiting = openedInTime(
    openings.map((opened) => ({ node: 'member', opened, isMember: true })),
    2,
    timeouts,
    clock,
  );
  await clock.advance(62_000);
  expect((await waiting).map((outcome) => outcome?.status)).toEqual(['fulfilled', undefined, undefined]);
  expect(clock.timerCount).toBe(0);
});

test('who has opened by the limit counts, though this thread was busy and hears of it later', async () => {
  const answer = opensAfter(59_000);
  const waiting = openedInTime(
    [answer, answer, never].map((opened) => ({ node: 'member', opened, isMember: true })),
    2,
    { slowMs: 0, limitMs: 60_000 },
    clock,
  );
  clock.busy(61_000);
  await clock.advance(1_000);
  expect((await waiting).map((outcome) => outcome?.status)).toEqual(['fulfilled', 'fulfilled', undefined]);
});

test('when so many have failed that the others are too few, nobody waits for those', async () => {
  const fates = ['late', 'rejected', 'rejected'];
  expect(await wait([never, failsAfter(300), failsAfter(100)], 2)).toEqual({ fates, atMs: 300 });
});

test('who joins is waited for, and does not count', async () => {
  const fates = ['fulfilled', 'late', 'late', 'fulfilled', 'late'];
  const joiners = [opensAfter(100), never];
  expect(await wait([opensAfter(100), never, never], 2, joiners)).toEqual({ fates, atMs: timeouts.limitMs });
});

/** The result of a start in which members a, b, c and the joining node d opened, were late, or failed with a code. */
function verdict(...fates: string[]): string {
  const openings = ['a', 'b', 'c', 'd'].map((node) => ({ node, opened: never, isMember: node !== 'd' }));
  const outcomes = fates.map((fate): PromiseSettledResult<void> | undefined => {
    if (fate === 'late') return undefined;
    if (fate === 'opened') return { status: 'fulfilled', value: undefined };
    return { status: 'rejected', reason: new CodedError(fate as ErrorCode, 'of its own', {}) };
  });
  try {
    requireOpened(openings, outcomes, { needed: 2, limitMs: 60_000, isOnDisk: true });
    return 'it serves';
  } catch (error) {
    return `${(error as CodedError).code}: ${(error as CodedError).message}`;
  }
}

const tooFew =
  'ERR_DISK_FAILED: no majority of the nodes has opened within 60000 ms, since disks hang, logs are long, or the import, create() or restore() of the state machine does not end';

test.each([
  [['opened', 'opened', 'late', 'late'], 'it serves'],
  [['opened', 'ERR_LOG_CORRUPT', 'opened', 'ERR_DISK_FULL'], 'it serves'],
  [['opened', 'late', 'late', 'opened'], `${tooFew}: b, c did not answer`],
  [['ERR_DISK_FULL', 'late', 'opened', 'opened'], `${tooFew}: b did not answer`],
  [['ERR_LOG_CORRUPT', 'late', 'ERR_DISK_FULL', 'opened'], 'ERR_LOG_CORRUPT: of its own'],
  [['opened', 'opened', 'ERR_FOREIGN_DATA', 'opened'], 'ERR_FOREIGN_DATA: of its own'],
  [['ERR_DISK_FAILED', 'ERR_DISK_FAILED', 'ERR_MODULE_INVALID', 'late'], 'ERR_MODULE_INVALID: of its own'],
])('of %j a start makes: %s', (fates, outcome) => {
  expect(verdict(...fates)).toBe(outcome);
});

test('without disks it is the state machine that keeps a majority from opening', () => {
  const openings = ['a', 'b', 'c'].map((node) => ({ node, opened: never, isMember: true }));
  const limits = { needed: 2, limitMs: 60_000, isOnDisk: false };
  const why = 'the import or create() of the state machine does not end: a, b, c did not answer';
  expect(() => requireOpened(openings, [undefined, undefined, undefined], limits)).toThrow(
    expect.objectContaining({
      code: 'ERR_MODULE_INVALID',
      message: `no majority of the nodes has opened within 60000 ms, since ${why}`,
    }),
  );
});
