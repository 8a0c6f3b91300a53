/** The system clock does what {@link Clock} promises. */
import { syncBuiltinESMExports } from 'node:module';
import { mock } from 'node:test';
import timers from 'node:timers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemClock } from '../src/index.ts';

test('time never goes back', () => {
  const readings = Array.from({ length: 1_000 }, () => systemClock.nowMs());
  expect(readings).toEqual([...readings].sort((a, b) => a - b));
});

test('the wall clock counts whole milliseconds since 1970', () => {
  expect(Number.isInteger(systemClock.wallMs())).toBe(true);
  expect(Math.abs(systemClock.wallMs() - Date.now())).toBeLessThan(1_000);
});

test('deferred work runs after the promises of this turn, and in order', async () => {
  const order: string[] = [];
  const done = new Promise<void>((resolve) => {
    systemClock.defer(() => order.push('first'));
    systemClock.defer(() => {
      order.push('second');
      resolve();
    });
  });
  void Promise.resolve().then(() => order.push('promise'));
  await done;
  expect(order).toEqual(['promise', 'first', 'second']);
});

test('a timer fires once, not before its time, and not when it was cancelled', async () => {
  const startMs = systemClock.nowMs();
  let cancelledFired = false;
  systemClock
    .after(5, () => {
      cancelledFired = true;
    })
    .cancel();
  await new Promise<void>((resolve) => {
    const timer = systemClock.after(20, () => {
      timer.cancel();
      resolve();
    });
  });
  expect(systemClock.nowMs() - startMs).toBeGreaterThan(18);
  expect(cancelledFired).toBe(false);
});

test('fakes in node:timers that reach every module that imports from there do not reach it', async () => {
  const { setImmediate, setTimeout, clearTimeout } = timers;
  onTestFinished(() => {
    Object.assign(timers, { setImmediate, setTimeout, clearTimeout });
    syncBuiltinESMExports();
  });
  const called: string[] = [];
  const fake = (name: string) => () => called.push(name);
  const names = ['setImmediate', 'setTimeout', 'clearTimeout'];
  Object.assign(timers, Object.fromEntries(names.map((name) => [name, fake(name)])));
  syncBuiltinESMExports();
  systemClock.after(1, () => called.push('cancelled')).cancel();
  systemClock.defer(() => called.push('deferred'));
  systemClock.after(1, () => called.push('timer'));
  expect(called).toEqual([]);
  await new Promise<void>((resolve) => setTimeout(() => setImmediate(resolve), 20));
  expect(called.sort()).toEqual(['deferred', 'timer']);
});

test.each(['after', 'before'])('fake timers that come %s this module do not reach it', async (order) => {
  onTestFinished(() => void vi.useRealTimers());
  vi.resetModules();
  const globals = [
    'setTimeout',
    'clearTimeout',
    'setImmediate',
    'queueMicrotask',
    'Date',
    'performance',
  ] as const;
  const fake = () => vi.useFakeTimers({ toFake: [...globals], now: 0 });
  if (order === 'before') fake();
  const { systemClock: clock } = await import('../src/async/clock.ts');
  if (order === 'after') fake();
  const beganMs = clock.nowMs();
  clock.after(5, () => expect.unreachable('it was cancelled')).cancel();
  await new Promise<void>((resolve) => clock.after(10, () => clock.defer(resolve)));
  expect(clock.nowMs() - beganMs).toBeGreaterThan(9);
  if (order === 'after') expect(clock.wallMs()).toBeGreaterThan(beganMs);
});

test('the fakes of node:test, under which this module was loaded, are not kept after their end', async () => {
  vi.resetModules();
  mock.timers.enable();
  syncBuiltinESMExports();
  const { systemClock: clock } = await import('../src/async/clock.ts').finally(() => mock.timers.reset());
  syncBuiltinESMExports();
  expect(Math.abs(clock.wallMs() - Date.now())).toBeLessThan(1_000);
  await new Promise<void>((resolve) => clock.after(1, () => clock.defer(resolve)));
});
