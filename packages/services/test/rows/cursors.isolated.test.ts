import type { RowHost, RowPoll, RowRequest } from '@quorate/cluster/store/format/actor-rows';
import type { JobCursor, JobsReading } from '@quorate/cluster/store/format/row-contents';
import { expect, onTestFinished, test, vi } from 'vitest';
import { AgreedTime } from '../../src/actors/rows/agreed-time.ts';
import { JobCursors } from '../../src/actors/rows/job-cursors.ts';
import { Loader, type LoaderParts } from '../../src/actors/rows/loader.ts';
import { MailCursors } from '../../src/actors/rows/mail-cursors.ts';
import { type Polled, Poller } from '../../src/actors/rows/poller.ts';
import { WakeQueue } from '../../src/actors/rows/wake-queue.ts';

test('the search for mail begins near the last lane of its receiver, or of any some seconds ago, unless a claim knows better', () => {
  let nowMs = 0;
  const cursors = new MailCursors({ nowMs: () => nowMs });
  for (const [id, number] of [
    ['ada', 1_064],
    ['bob', 2_064],
    ['cy', 3_064],
  ] as const) {
    cursors.noteLoaded(id, { number, retryMs: null });
    nowMs += 10_000;
  }
  expect(['ada', 'bob', 'cy', 'new'].map((id) => cursors.of(id).number)).toEqual([
    1_000, 2_000, 3_000, 1_000,
  ]);
  expect(cursors.of('cy', { number: 5, retryMs: 6 })).toEqual({ number: 5, retryMs: 6 });
});

test('the cursor of new jobs moves until it has caught up, and goes back to a job behind it', async () => {
  const cursors = new JobCursors();
  const move = (relayed: number, cursor: JobCursor | null) =>
    cursors.during(relayed, async () => ({ cursor }));
  const state = (relayed: number) => [cursors.newJobsFrom, cursors.lagsBehind(relayed)];
  await move(500, { from: 0, next: { number: 510, writers: ['1/1'] } });
  expect(state(500)).toEqual([0, true]);
  await move(600, { from: 510, next: { number: 610, writers: ['1/2'] } });
  expect([state(600), state(700)]).toEqual([
    [510, false],
    [510, true],
  ]);
  // The routines of 0.6.0 return no cursor, and must not be asked at every poll.
  await move(700, null);
  expect(state(700)).toEqual([510, false]);
  cursors.notePoll({ hasWaiting: true, relayed: 700, firstNew: 3 });
  expect(cursors.newJobsFrom).toBe(3);
});

test('the search for awaited jobs begins at the first that was still awaited', () => {
  const cursors = new JobCursors();
  const read = (after: number, found: number[]): number => {
    cursors.noteAwaited([cursors.awaitedAfter(after)], {
      awaited: [found],
      relayed: 90,
    } as unknown as JobsReading);
    return cursors.awaitedAfter(0);
  };
  expect([read(0, [40, 50]), read(50, []), read(0, [])]).toEqual([39, 39, 90]);
});

test('twice a minute, each search of a poll begins at the start', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const starts: unknown[][] = [];
  const claimed = { ids: [], found: [], fromMs: 5, nextMs: null };
  const poll = async (_: number, [one]: RowPoll[]) => {
    starts.push([one?.wakesFromMs, one?.lanesFromMs, one?.newJobsFrom]);
    const jobs = { hasWaiting: false, relayed: 0 };
    return [{ wakes: claimed, lanes: claimed, shed: [], jobs, keys: null, hasGarbage: false }];
  };
  const after = (delayMs: number, run: () => void) => {
    const timer = setTimeout(run, delayMs);
    return { cancel: () => clearTimeout(timer) };
  };
  const host = {
    clock: { nowMs: () => Date.now(), after, defer: queueMicrotask },
    ended: new AbortController().signal,
    stamp: () => ({ ms: Date.now(), isAgreed: true }),
    rows: { committedTimes: [], poll },
  } as unknown as RowHost;
  const outbox = { isAwaited: true, newJobsFrom: 5, notePoll: () => undefined };
  new Poller(host, new AgreedTime(host)).add({ wakes: new WakeQueue(), outbox } as unknown as Polled);
  await vi.advanceTimersByTimeAsync(59_000);
  expect(starts.filter((start) => String(start) !== '5,5,5')).toEqual([
    [0, 0, 0],
    [0, 0, 0],
  ]);
  expect(starts.length).toBeGreaterThan(100);
});

test('a load takes twice as many messages of an actor as its last round has reached, until it has caught up', async () => {
  const found = { number: 1, retryMs: null };
  const limits: number[] = [];
  const load = async ({ wanted }: RowRequest) => {
    limits.push(wanted[1]?.mail ?? 0);
    return { items: [null, { messages: [], hasMore: true, found }], turns: new Map() };
  };
  const loader = new Loader({
    rows: { load },
    time: { now: () => ({}) },
    backlogs: {},
  } as unknown as LoaderParts);
  for (const reached of [100, 1, 0, 2, 4, 5, 0]) {
    const [view] = await loader.read([{ id: 'hub', mail: found }], 500);
    for (const loaded of view.ready)
      loaded.mail =
        reached === 5
          ? { count: 5, hasMore: false, found }
          : { count: limits.at(-1) ?? 0, hasMore: true, found };
    loader.noteReached(view, new Map([['hub', reached]]), []);
  }
  expect(limits).toEqual([256, 200, 2, 2, 4, 8, 256]);
});
