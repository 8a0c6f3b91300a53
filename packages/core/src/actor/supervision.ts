/**
 * Supervision: decides from the recent failures of an actor whether it is restarted.
 *
 * The pause before a restart doubles with every failure inside the window, so that an actor which fails at each start
 * does not use up the thread.
 */
import { backoffMs } from '../backoff.ts';
import { optionInvalid } from '../coded-error.ts';

/** How often a failing actor is restarted, and after what delay. */
export interface RestartPolicy {
  /** How many restarts the window allows; 0 or more. */
  readonly max: number;
  /** Length of the window in milliseconds, > 0. */
  readonly withinMs: number;
  /** What happens after the last restart: the actor stops (default), or its parent fails with it. */
  readonly beyond?: 'stop' | 'escalate';
  /**
   * The delay before the first restart, in milliseconds; default 10. It doubles up to `backoffMsMax`, default 1,000.
   */
  readonly backoffMs?: number;
  readonly backoffMsMax?: number;
}

export type Verdict =
  | { readonly type: 'restart'; readonly afterMs: number }
  | { readonly type: 'stop' }
  | { readonly type: 'escalate' };

/**
 * @param failuresMs the times of the failures, the current one last
 * @param policy without one, the actor is not restarted
 */
export function judge(
  failuresMs: readonly number[],
  nowMs: number,
  policy: RestartPolicy | undefined,
): Verdict {
  if (policy === undefined) return { type: 'stop' };
  const recent = failuresMs.filter((atMs) => nowMs - atMs < policy.withinMs).length;
  if (recent > policy.max) return { type: policy.beyond ?? 'stop' };
  const afterMs = backoffMs([policy.backoffMs ?? 10, policy.backoffMsMax ?? 1_000], Math.max(0, recent - 1));
  return { type: 'restart', afterMs };
}

/** @throws CodedError `ERR_OPTION_INVALID` naming the wrong field */
export function checkRestartPolicy(policy: RestartPolicy): RestartPolicy {
  if (!Number.isSafeInteger(policy.max) || policy.max < 0) {
    throw optionInvalid('restart.max', policy.max, 'a whole number >= 0');
  }
  for (const field of ['withinMs', 'backoffMs', 'backoffMsMax'] as const) {
    const value = policy[field];
    if (value === undefined && field !== 'withinMs') continue;
    if (typeof value !== 'number' || !(value > 0) || value === Infinity) {
      throw optionInvalid(`restart.${field}`, value, 'a finite number of milliseconds > 0');
    }
  }
  if (policy.beyond !== undefined && policy.beyond !== 'stop' && policy.beyond !== 'escalate') {
    throw optionInvalid('restart.beyond', policy.beyond, "'stop' or 'escalate'");
  }
  return policy;
}
