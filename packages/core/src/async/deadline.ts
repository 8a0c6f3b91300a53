/** Deadlines that allow for a busy thread: a message that arrived in time counts, even if the thread reads it late. */
import { type Clock, delayMsMax, type Timer } from './clock.ts';

/** How long a deadline waits at most for messages that arrived while the thread was busy. */
const catchUpMsMax = 1_000;

/**
 * Calls `run` after `delayMs`, once the messages that had arrived by then are handled. A busy thread runs its due
 * timers before it reads new messages, so a timer that fired late waits as long again.
 * @param run gets the time up to which everything was handled
 */
export function atDeadline(clock: Clock, delayMs: number, run: (handledUntilMs: number) => void): Timer {
  const dueMs = clock.nowMs() + delayMs;
  let timer = clock.after(Math.min(Math.max(0, delayMs), delayMsMax), () => {
    const nowMs = clock.nowMs();
    const lateMs = Math.max(0, nowMs - dueMs);
    timer = clock.after(Math.min(lateMs, catchUpMsMax), () => run(nowMs));
  });
  return { cancel: () => timer.cancel() };
}

/** Settles like `done`, or with what `late` returns or throws if `done` takes too long. */
export function inTime<T>(clock: Clock, withinMs: number, done: Promise<T>, late: () => T): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = atDeadline(clock, withinMs, () => {
      try {
        resolve(late());
      } catch (error) {
        reject(error);
      }
    });
    done.then(resolve, reject).finally(() => timer.cancel());
  });
}
