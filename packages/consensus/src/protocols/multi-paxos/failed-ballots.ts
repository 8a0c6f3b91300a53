/**
 * Failed ballots: when one ballot follows another and nothing is chosen, all waits get longer.
 *
 * Each new leader has to receive the open values and to have them accepted again. A value of many megabytes can take
 * longer for that than an election timeout; then the next ballot fails for the same reason. So from the third such
 * ballot on all waits double, until something is chosen. The time for which acceptors stick to their leader does not
 * change, since the lease depends on it.
 */
import type { Slot } from './ballot.ts';

/** Ballots that followed each other soon, and under which nothing was chosen. */
export interface FailedBallots {
  count: number;
  /** Everything up to here was chosen when they were counted. */
  chosenUpTo: Slot;
  lastAtMs: number;
}

/** So many ballots in a row are usual, and no reason to wait longer. */
const usualBallots = 2;
const doublingsMax = 4;
/** A ballot has not failed if no other one came for so many times the longest silence. */
const lastingSilences = 20;

/** What an acceptor knows when it looks at its failed ballots. */
export interface Present {
  readonly chosenUpTo: Slot;
  readonly nowMs: number;
  readonly electionTimeoutMaxMs: number;
}

/**
 * Another ballot is promised here. Every acceptor counts this for itself, also one that lacks the open values:
 * otherwise it would stand again and again.
 */
export function noteBallotPassed(failed: FailedBallots, present: Present): void {
  const hasFailed = present.chosenUpTo === failed.chosenUpTo && !hasLasted(failed, present);
  failed.count = hasFailed ? failed.count + 1 : 0;
  failed.chosenUpTo = present.chosenUpTo;
  failed.lastAtMs = present.nowMs;
}

/** How many times as long as usual to wait: 1, 2, 4, up to 16. */
export function backOffFactor(failed: FailedBallots, present: Present): number {
  return present.chosenUpTo > failed.chosenUpTo || hasLasted(failed, present) ? 1 : timesAfter(failed);
}

/** Whether the last ballot had a leader for long enough: then it has not failed, even if nobody proposed anything. */
function hasLasted(failed: FailedBallots, { nowMs, electionTimeoutMaxMs }: Present): boolean {
  return nowMs - failed.lastAtMs >= lastingSilences * electionTimeoutMaxMs * timesAfter(failed);
}

function timesAfter({ count }: FailedBallots): number {
  return 2 ** Math.min(Math.max(count - usualBallots, 0), doublingsMax);
}
