/** When a watched subject is read, on a fake clock. */
import { EventEmitter, on } from 'node:events';
import { systemClock } from '@quorate/core';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { explainerOf } from '../../src/http/problems.ts';
import { Share, Shares } from '../../src/http/shares.ts';
import { follow } from '../../src/http/source.ts';
import { type ById, subjectIn } from '../../src/http/subject.ts';

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  vi.spyOn(systemClock, 'nowMs').mockImplementation(() => Date.now());
  vi.spyOn(systemClock, 'after').mockImplementation((ms, run) => {
    const timer = setTimeout(run, ms);
    return { cancel: () => clearTimeout(timer) };
  });
});
afterEach(() => void vi.useRealTimers().restoreAllMocks());

/** @returns the times of the reads in the first second */
async function readsAfter(changesAtMs: readonly number[]): Promise<number[]> {
  const [reads, emitter, leaving] = [[] as number[], new EventEmitter(), new AbortController()];
  onTestFinished(() => leaving.abort());
  const scope: ById = {
    read: async () => reads.push(Date.now()),
    async *changes(_, signal) {
      const changes = on(emitter, 'change', { signal });
      yield;
      yield* changes;
    },
    probe: async () => undefined,
  };
  const limits = { callerCallsMax: 1, callerBytesMax: 1, callerQueriesMax: 1, watchesMax: 10 };
  const share = new Share(new Shares(limits, vi.fn()), 'ada');
  follow(subjectIn(scope, 'a'), { receive: vi.fn(), share, left: leaving.signal }, explainerOf(vi.fn()));
  for (const atMs of changesAtMs) setTimeout(() => emitter.emit('change'), atMs);
  await vi.advanceTimersByTimeAsync(999);
  return reads;
}

test('the first change is read at once, and the next read makes up for that', async () => {
  expect(await readsAfter([5, 10])).toEqual([0, 5, 100]);
});

test('a late first change does not delay the second one more than usual', async () => {
  expect((await readsAfter([300, 310])).slice(0, 3)).toEqual([0, 300, 350]);
});

test('a busy subject is read 20 times in the first second too', async () => {
  expect(await readsAfter(Array.from({ length: 999 }, (_, at) => at + 1))).toHaveLength(20);
});
