/**
 * The proposals that a leader's protocol has accepted and not committed yet.
 *
 * Where several proposers compete, another entry can take the index of a proposal while its node still leads. No change
 * of role reports that, so the committed entries are compared with what was accepted.
 */
import type { Entry, LogIndex, Proposal } from '../protocols/protocol.ts';

export class AcceptedProposals {
  readonly #payloads = new Map<number, Uint8Array>();

  add(first: LogIndex, proposals: readonly Proposal[]): void {
    let index: number = first;
    for (const { payload } of proposals) this.#payloads.set(index++, payload);
  }

  /** Forgets the proposals at the indexes of these entries. @returns whether one of them has lost its index */
  settle(committed: readonly Entry[]): boolean {
    if (this.#payloads.size === 0) return false;
    let isLost = false;
    for (const { index, payload } of committed) {
      const own = this.#payloads.get(index) ?? payload;
      this.#payloads.delete(index);
      // Raft and Multi-Paxos commit the array that they were given, so they never pay for comparing bytes.
      isLost ||= own !== payload && Buffer.compare(own, payload) !== 0;
    }
    return isLost;
  }

  hasAnyUpTo(last: LogIndex): boolean {
    return [...this.#payloads.keys()].some((index) => index <= last);
  }

  clear(): void {
    this.#payloads.clear();
  }
}
