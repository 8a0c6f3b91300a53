/** Enforces `attemptTimeoutMs`. The timer runs beside the task's thread, so it also ends a task that blocks that thread. */
import type { Clock } from '@quorate/core';
import { failureOf, type Outcome } from '../format/job-messages.ts';
import { checkWhole } from '../format/limits.ts';
import { loadingMsMax, type RunningAttempt } from './task-runner.ts';

/** Timers cannot wait much longer. */
const timeoutMsMax = 24 * 86_400_000;

/** @throws CodedError ERR_OPTION_INVALID */
export function checkAttemptTimeout(attemptTimeoutMs: unknown): void {
  if (attemptTimeoutMs !== undefined) checkWhole('attemptTimeoutMs', attemptTimeoutMs, 1, timeoutMsMax);
}

/** For a single task. The time counts from the call of the task's function, or a short limit would never suffice for a new thread. */
export function startTimed(
  clock: Clock,
  timeoutMs: number,
  start: (onBegin: () => void) => RunningAttempt,
): RunningAttempt {
  let state: 'loading' | 'running' | 'timed-out' = 'loading';
  const expire = (): void => {
    state = 'timed-out';
    attempt.abort('timeout');
  };
  // A module can also block its thread while it loads.
  let timer = clock.after(loadingMsMax + timeoutMs, expire);
  const attempt = start(() => {
    if (state !== 'loading') return;
    state = 'running';
    timer.cancel();
    timer = clock.after(timeoutMs, expire);
  });
  const outcome = attempt.outcome.then((own): Outcome | undefined => {
    timer.cancel();
    if (state !== 'timed-out' || own === undefined) return own;
    const failure = failureOf(`the attempt timed out after ${timeoutMs} ms (attemptTimeoutMs)`);
    return ['fail', { ...failure, name: 'TimeoutError' }];
  });
  return { ...attempt, outcome };
}
