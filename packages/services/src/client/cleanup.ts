/** `release`, `revoke` and `close` always start. The caller's signal and deadline limit only the wait for them. */
import type { CallOptions } from '@quorate/consensus';
import { timeoutMsOf } from '@quorate/consensus/internal';
import { type Clock, CodedError } from '@quorate/core';
import { Call, type CallLimits } from './call.ts';

const defaultTimeoutMs = timeoutMsOf({});

/**
 * Checks the options of a cleanup, starts it at once, and waits for it as long as they allow.
 * @param start gets the options for its own calls, which have no signal and at least the default timeout
 * @param names the options that the call has, if it has more than `timeoutMs` and `signal`
 * @throws CodedError ERR_ABORTED or ERR_OUTCOME_UNKNOWN if the wait ends first; ERR_OPTION_INVALID before the start
 */
export async function cleanUp(
  clock: Clock,
  options: CallOptions,
  start: (own: CallOptions) => Promise<unknown>,
  names?: readonly string[],
): Promise<void> {
  const limits = cleanupLimitsOf(options, names);
  const running = start({ timeoutMs: Math.max(limits.timeoutMs ?? 0, defaultTimeoutMs) });
  // A cleanup that has nothing to wait for succeeds, even if the signal has aborted.
  if (limits.signal?.aborted === true) {
    const endOfTurn = new Promise<boolean>((resolve) => clock.defer(() => resolve(false)));
    if (await Promise.race([running.then(() => true), endOfTurn])) return;
  }
  using call = new Call(clock, limits);
  call.lateError = cleanupUnanswered;
  await call.unlessAborted(() => running);
}

/** A computed `timeoutMs` may have run out, which must not prevent the cleanup. @throws CodedError ERR_OPTION_INVALID */
export function cleanupLimitsOf(options: CallOptions, names?: readonly string[]): CallLimits {
  const hasRunOut = typeof options?.timeoutMs === 'number' && options.timeoutMs <= 0;
  timeoutMsOf(hasRunOut ? { ...options, timeoutMs: 1 } : options, names);
  return { timeoutMs: hasRunOut ? 1 : options.timeoutMs, signal: options.signal };
}

function cleanupUnanswered(): CodedError {
  const line = 'timed out waiting for the cleanup, which continues in the background';
  return new CodedError('ERR_OUTCOME_UNKNOWN', line, {});
}
