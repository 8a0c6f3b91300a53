import { getEventListeners } from 'node:events';
import { type Clock, systemClock } from '@quorate/core';
import { expect, test } from 'vitest';
import { Call } from '../../src/client/call.ts';

const reason = new Error('the end');
const places = [0, 1, 2, 3];
const subsets = Array.from({ length: 2 ** places.length }, (_, bits) =>
  places.filter((at) => bits & (1 << at)),
);
const orders = subsets.flatMap((subset) => [subset, subset.toReversed()]);

test('a signal ends its calls in their order, except those that were disposed of', () => {
  for (const disposed of orders) {
    const [ending, other] = [new AbortController(), new AbortController()];
    const ended: number[] = [];
    const begin = (at: number): Call => {
      const call = new Call(systemClock, {}).endsWith(ending.signal).endsWith(other.signal);
      call.signal.addEventListener('abort', () => ended.push(at));
      return call;
    };
    const calls = places.map(begin);
    for (const at of [...disposed, ...disposed]) calls[at]?.[Symbol.dispose]();
    const last = begin(4);
    expect(getEventListeners(ending.signal, 'abort')).toHaveLength(1);
    ending.abort(reason);
    expect(ended).toEqual([...places.filter((at) => !disposed.includes(at)), 4]);
    expect(last.signal.reason).toBe(reason);
  }
});

test('a call that begins after its signal was aborted ends at once', () => {
  const call = new Call(systemClock, {}).endsWith(AbortSignal.abort(reason));
  expect(() => call.throwIfAborted()).toThrow(reason);
});

test('an abort rejects the steps that are under way, whichever have ended before', async () => {
  for (const ended of orders) {
    const call = new Call(systemClock, {});
    const resolvers: ((at: number) => void)[] = [];
    const steps = places.map(() =>
      call.unlessAborted(() => new Promise((resolve) => resolvers.push(resolve))),
    );
    for (const at of ended) {
      resolvers[at]?.(at);
      await steps[at];
    }
    call.abort(reason);
    const outcomes = await Promise.all(steps.map((step) => step.catch((error: unknown) => error)));
    expect(outcomes).toEqual(places.map((at) => (ended.includes(at) ? at : reason)));
  }
});

test('calls with one deadline share a timer, which ends with the last of them', () => {
  const timers = new Set<() => void>();
  const clock: Clock = {
    ...systemClock,
    nowMs: () => 0.5,
    after(_, run) {
      timers.add(run);
      return { cancel: () => void timers.delete(run) };
    },
  };
  const begin = (): Call[] => places.map(() => new Call(clock, { timeoutMs: 100 }));
  for (const call of begin()) {
    expect(timers.size).toBe(1);
    call[Symbol.dispose]();
  }
  expect(timers.size).toBe(0);
  const calls = begin();
  calls[1]?.[Symbol.dispose]();
  for (const run of timers) if (timers.delete(run)) run();
  expect(calls.map(({ signal }) => signal.aborted)).toEqual([true, false, true, true]);
});
