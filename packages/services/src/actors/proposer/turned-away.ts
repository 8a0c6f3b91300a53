/**
 * The transactions that a proposer has returned to their callers while it waited for `allTransactions`. They need a moment
 * to come back, so a turn that ended with its first entry would often be spent on a few new ones.
 */
import { type Addressed, idsOf } from '../transactions.ts';

/** A caller that still waits proposes its transaction again within this time. */
const keptMs = 1_000;

export class TurnedAway {
  readonly #names = new Set<string>();
  #most = 0;
  #addedAtMs = 0;

  add(transaction: Addressed, nowMs: number): void {
    if (nowMs - this.#addedAtMs > keptMs) this.#names.clear();
    this.#most = this.#names.add(idsOf(transaction).join()).size;
    this.#addedAtMs = nowMs;
  }

  /** Notes a transaction that has its turn. @returns whether enough have come back for the turn to pass on */
  endsTurn(transaction: Addressed, nowMs: number): boolean {
    if (this.#names.size === 0) return true;
    this.#names.delete(idsOf(transaction).join());
    // Some callers may have given up, so the turn does not wait for all.
    if (2 * this.#names.size > this.#most && nowMs - this.#addedAtMs <= keptMs) return false;
    this.#names.clear();
    return true;
  }
}
