/**
 * Limits how many groups of a node elect a leader at the same time.
 *
 * With some hundred elections in progress on every node, votes arrive later than the candidates wait for them, all of
 * them campaign again, and no group ever gets a leader. So only a few replicas without a leader are given time to find
 * one, and others when these are done.
 */

/** A replica, as far as it concerns its elections. */
export interface Electing {
  /** It has a vote, and knows of no leader. */
  readonly isLeaderless: boolean;
}

/** How many replicas of a node may look for a leader at the same time. */
export const electionsAtOnce = 32;

export class ElectionTurns {
  readonly #turnMs: number;
  /** The replicas that may look for a leader, and until when. */
  readonly #turns = new Map<Electing, number>();
  /** The replicas whose last turn has ended without a leader. */
  readonly #unsuccessful = new WeakSet<Electing>();

  /** @param turnMs after this time without a leader, the next replica gets its turn */
  constructor(turnMs: number) {
    this.#turnMs = turnMs;
  }

  /** Ends the turns of those that are led by now, and of those that have had their time. */
  review(nowMs: number): void {
    for (const [replica, untilMs] of this.#turns) {
      if (nowMs < untilMs && replica.isLeaderless) continue;
      this.#turns.delete(replica);
      if (replica.isLeaderless) this.#unsuccessful.add(replica);
    }
  }

  /** It has no leader, and it is not its turn. */
  isWaiting(replica: Electing): boolean {
    return replica.isLeaderless && !this.#turns.has(replica);
  }

  /** Whether the replica is to be given time now: one that has a leader always is. */
  admits(replica: Electing, nowMs: number): boolean {
    if (!replica.isLeaderless) {
      this.#unsuccessful.delete(replica);
      return true;
    }
    if (this.#turns.has(replica)) return true;
    // Groups that lack a quorum use up half of the turns at most, so that the others get a leader.
    if (this.#turns.size >= (this.#unsuccessful.has(replica) ? electionsAtOnce / 2 : electionsAtOnce))
      return false;
    this.#turns.set(replica, nowMs + this.#turnMs);
    return true;
  }
}
