/** A clock that a test moves: time passes only in `advance`, and deferred work runs in `settle`. */
import type { Clock, Timer } from '../src/async/clock.ts';

export interface ManualClock extends Clock {
  /** Timers that have neither fired nor been cancelled. */
  readonly timerCount: number;
  /** Runs deferred work and promises until nothing is left. */
  settle(): Promise<void>;
  /** Moves the time, fires timers in order, and settles after each. */
  advance(ms: number): Promise<void>;
  /** Lets time pass while the thread is busy: the timers that are due fire after this, before anything else happens. */
  busy(ms: number): void;
}

export function manualClock(): ManualClock {
  let nowMs = 0;
  let deferred: (() => void)[] = [];
  let order = 0;
  const timers = new Set<{ dueMs: number; order: number; run: () => void }>();
  const dueBy = (atMs: number) =>
    [...timers].filter(({ dueMs }) => dueMs <= atMs).sort((a, b) => a.dueMs - b.dueMs || a.order - b.order);
  const clock: ManualClock = {
    get timerCount() {
      return timers.size;
    },
    nowMs: () => nowMs,
    wallMs: () => Math.floor(nowMs),
    after(delayMs, run): Timer {
      const timer = { dueMs: nowMs + delayMs, order: order++, run };
      timers.add(timer);
      return { cancel: () => void timers.delete(timer) };
    },
    defer: (run) => void deferred.push(run),
    async settle() {
      let idle = 0;
      while (idle < 3) {
        const batch = deferred;
        deferred = [];
        for (const run of batch) run();
        await new Promise<void>((resolve) => setImmediate(resolve));
        idle = batch.length === 0 && deferred.length === 0 ? idle + 1 : 0;
      }
    },
    async advance(ms) {
      const untilMs = nowMs + ms;
      await clock.settle();
      while (true) {
        const next = dueBy(untilMs)[0];
        if (next === undefined) break;
        timers.delete(next);
        nowMs = Math.max(nowMs, next.dueMs);
        next.run();
        await clock.settle();
      }
      nowMs = untilMs;
    },
    busy(ms) {
      nowMs += ms;
      for (const timer of dueBy(nowMs)) if (timers.delete(timer)) timer.run();
    },
  };
  return clock;
}
