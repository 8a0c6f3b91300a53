/** Runs a transaction optimistically: one command checks its reads and applies its writes, and a conflict runs it again. */
import { CodedError, hasCode, messageOf, type Random } from '@quorate/core';
import { pause } from '../client/abort.ts';
import type { Call } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import { type Conditions, commandKind } from '../message.ts';
import { Attempt, type Transaction } from './transaction.ts';

export interface TransactParts {
  readonly group: ServiceGroup;
  readonly call: Call;
  readonly random: Random;
  readonly conditions: Conditions;
}

const pauseMsMax = 500;

export async function transact<R>(parts: TransactParts, run: (t: Transaction) => R | Promise<R>): Promise<R> {
  const { group, call, random } = parts;
  const { clock } = group;
  const unanswered = call.lateError;
  for (let attempts = 1; ; attempts++) {
    const beganMs = clock.nowMs();
    const attempt = new Attempt(group, call);
    call.lateError = () =>
      attempt.isReading
        ? unanswered()
        : new CodedError('ERR_ASK_TIMEOUT', 'the transaction did not end in time; nothing was written', {});
    const [outcome] = await Promise.allSettled([call.unlessAborted(async () => run(attempt))]);
    call.lateError = unanswered;
    const conflict = await finish(parts, attempt, outcome.status === 'fulfilled');
    if (conflict === undefined) {
      if (outcome.status === 'rejected') throw outcome.reason;
      return outcome.value;
    }
    const tookMs = Math.max(1, clock.nowMs() - beganMs);
    // A commit that meets the deadline has an unknown outcome, so the last attempt begins well before.
    const spareMs = call.leftMs - Math.max(2 * tookMs, 50);
    const line = `the transaction had ${attempts} conflicts and no time for more; the last: ${messageOf(conflict)}`;
    call.lateError = () => new CodedError('ERR_CONFLICT', line, { ...conflict.details, attempts });
    if (spareMs <= 0) throw call.lateError();
    await pause(
      clock,
      random.next() * Math.min(tookMs * 2 ** (attempts - 1), pauseMsMax, spareMs),
      call.signal,
    );
  }
}

/**
 * Commits, or validates where nothing is to be written. That holds also if the function has thrown: it may have done so
 * because it saw keys of different moments.
 * @returns the conflict, if there is one
 */
async function finish(
  { group, call, conditions }: TransactParts,
  attempt: Attempt,
  hasReturned: boolean,
): Promise<CodedError | undefined> {
  const { reads, writes } = attempt.end();
  call.throwIfAborted();
  const hasRead = reads.keys.length + reads.ranges.length > 0;
  try {
    if (hasReturned && writes.length > 0) {
      // Only the session knows whether a command that it gives up may still take effect, so its error is passed on.
      await group.propose([commandKind.commit, reads, writes, conditions], call.remaining());
    } else if (hasRead || (hasReturned && conditions.lock !== undefined))
      await call.step((options) => group.query(['validate', reads, conditions], options));
    return undefined;
  } catch (error) {
    if (hasCode(error, 'ERR_CONFLICT')) return error as CodedError;
    throw error;
  }
}
