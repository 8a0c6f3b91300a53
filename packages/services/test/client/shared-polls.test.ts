/** Waiters for the same thing ask for it once, however many they are. */
import { provideEnvironment } from '@quorate/cluster/groups/environment';
import { expect, test, vi } from 'vitest';
import { ManualClock } from '../../../bench/test/manual-clock.ts';
import { Reads, type ReadsParts } from '../../src/actors/rows/reading/reads.ts';
import { packTimers } from '../../src/actors/rows/row-format.ts';
import { Call } from '../../src/client/call.ts';
import { CallerVersion } from '../../src/client/caller-version.ts';
import { SharedPolls } from '../../src/client/shared-polls.ts';
import { commandKind } from '../../src/format/message.ts';
import { callVersions } from '../../src/format/versions.ts';
import { requireWorkers } from '../../src/jobs/require-workers.ts';

const waiters = 100;
const all = <Result>(wait: () => Promise<Result>) => Promise.all(Array.from({ length: waiters }, wait));

test('a poll outlasts the waiter that began it, and ends with the last one', async () => {
  const polls = new SharedPolls<string>();
  const run = vi.fn((_: AbortSignal) => new Promise<string>(() => undefined));
  const endings = [new AbortController(), new AbortController()];
  const waits = endings.map(({ signal }) => polls.wait('key', signal, run));
  for (const [at, ending] of endings.entries()) {
    expect(run.mock.calls.map(([signal]) => signal.aborted)).toEqual([false]);
    ending.abort(at);
    await expect(waits[at]).rejects.toBe(at);
  }
  expect(run.mock.calls[0]?.[0].aborted).toBe(true);
  const { signal } = new AbortController();
  await expect(polls.wait('key', signal, () => Promise.reject(new Error('lost')))).rejects.toThrow('lost');
  expect(await polls.wait('key', signal, async () => 'found')).toBe('found');
});

test('calls that wait for a version of the services', async () => {
  const clock = new ManualClock();
  const followVersion = vi.fn(async () => (clock.nowMs() < 2_000 ? 1 : 2));
  const version = new CallerVersion(clock, { followVersion }, { ...callVersions, [commandKind.put]: 2 });
  const wait = (timeoutMs: number) =>
    version.waitUntilAllowed([commandKind.put] as never, new Call(clock, { timeoutMs }));
  const late = wait(500).catch((error: unknown) => error);
  const allowed = all(() => wait(9_000));
  await clock.advanceTo(3_000);
  await allowed;
  expect(await late).toMatchObject({ code: 'ERR_UPGRADE_PENDING' });
  expect(followVersion.mock.calls.length).toBeLessThan(waiters + 25);
});

test('jobs that wait for a member that takes tasks', async () => {
  const clock = new ManualClock();
  const membersRunning = vi.fn(async () => new Map([['a', clock.nowMs() >= 2_000]]));
  const cluster = { clock, stopped: new AbortController().signal };
  provideEnvironment(cluster, { membersRunning });
  const admitted = all(() => requireWorkers(cluster, new Call(clock, {})));
  await clock.advanceTo(3_000);
  await admitted;
  expect(membersRunning.mock.calls.length).toBeLessThan(waiters + 10);
});

test('reads of rows that wait for the due timer of an actor', async () => {
  const clock = new ManualClock();
  let rowsRead = 0;
  const actors = async (_: number, wanted: readonly unknown[]) => {
    rowsRead += wanted.length;
    const [version, timers] = clock.nowMs() < 1_500 ? [1, packTimers([['slow', 5, 5]])] : [2, ''];
    return wanted.map(() => ({ row: { version, revision: version, state: '', timers }, slices: [] }));
  };
  const time = { now: () => ({ nowMs: 9, startMs: 9, isAgreed: true }) };
  const reads = new Reads({
    host: { clock, views: { actors }, outage: () => undefined },
    timers: { time, obstacleOf: () => undefined, wake: () => undefined },
  } as unknown as ReadsParts);
  const late = reads.get('a', { deadlineMs: 500 }).catch((error: unknown) => error);
  const views = all(() => reads.get('a', { deadlineMs: 9_000 }));
  await clock.advanceTo(3_000);
  expect((await views).map(([revision]) => revision)).toEqual(Array(waiters).fill(2));
  expect(await late).toMatchObject({ message: expect.stringContaining('a due timer of the actor is slow') });
  expect(rowsRead).toBeLessThan(waiters + 1_500 / 15 + 10);
});
