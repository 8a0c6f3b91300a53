/** What a write does when a transaction has claimed its key: it waits for that transaction, and goes before later ones. */
import type { CallOptions } from '@quorate/consensus';
import { type Clock, type CodedError, hasCode } from '@quorate/core';
import {
  type Claimant,
  type ClaimedDetails,
  type Command,
  commandKind,
  firstReaderNumber,
  type Query,
} from '../format/message.ts';
import { Call } from './call.ts';
import { Outcome } from './outcome.ts';

/** With less time left, nothing is tried again: a write that meets its deadline has an unknown outcome. */
export const lastAttemptMs = 50;

/** A write spends this share of its time waiting for transactions that only read. Then it ends their claims. */
export const shareForReaders = 0.5;

export type ClaimedError = CodedError & { readonly details: ClaimedDetails };

interface ClaimedGroup {
  readonly clock: Clock;
  readonly stopped: AbortSignal;
  waitFor(query: Query, call: Call): Promise<unknown>;
  propose<Result>(command: Command, options: CallOptions): Promise<Result>;
}

export function isClaimed(error: unknown): error is ClaimedError {
  return hasCode(error, 'ERR_LOCK_HELD') && 'isClaim' in (error as CodedError).details;
}

/** The outcome of a command, which is sent again if it meets a claim. As a receiver it costs no further promise. */
export class OutcomePastClaims<Result> extends Outcome<Result> {
  readonly #group: ClaimedGroup;
  readonly #command: Command;
  readonly #deadlineMs: number;
  readonly #signal: AbortSignal | undefined;

  constructor(group: ClaimedGroup, command: Command, deadlineMs: number, signal: AbortSignal | undefined) {
    super();
    this.#group = group;
    this.#command = command;
    this.#deadlineMs = deadlineMs;
    this.#signal = signal;
  }

  override reject(error: unknown): void {
    if (!isClaimed(error) || this.#command[0] === commandKind.asClaimant) return super.reject(error);
    this.#retry(error).then(
      (result) => this.resolve(result),
      (last: unknown) => super.reject(last),
    );
  }

  async #retry(first: ClaimedError): Promise<Result> {
    const group = this.#group;
    const timeoutMs = Math.max(1, this.#deadlineMs - group.clock.nowMs());
    using call = new Call(group.clock, { timeoutMs, signal: this.#signal }).endsWith(group.stopped);
    // The error names the youngest claim, and the write takes the place right behind it.
    const [sinceMs, number] = first.details.transaction;
    const place: Claimant = [sinceMs, number + 1];
    const patientUntilMs = group.clock.nowMs() + timeoutMs * shareForReaders;
    for (let met = first; ; ) {
      const error = met;
      call.lateError = () => error;
      const { transaction } = error.details;
      const endClaim = (): void =>
        void group.propose([commandKind.unclaim, transaction], {}).catch(() => undefined);
      const patienceMs = Math.max(1, patientUntilMs - group.clock.nowMs());
      const timer = transaction[1] >= firstReaderNumber ? group.clock.after(patienceMs, endClaim) : undefined;
      try {
        await group.waitFor(['transaction', transaction], call);
      } finally {
        timer?.cancel();
      }
      if (call.leftMs < lastAttemptMs) throw error;
      try {
        return await group.propose([commandKind.asClaimant, place, this.#command], call.remaining());
      } catch (next) {
        if (!isClaimed(next)) throw next;
        met = next;
      }
    }
  }
}
