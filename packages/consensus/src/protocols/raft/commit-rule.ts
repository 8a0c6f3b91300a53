/**
 * The commit rule: up to where a leader may take its log for committed. [Raft §5.3, §5.4.2]
 *
 * An entry of an older term may be on a majority of the disks and still be overwritten [Raft fig. 8]. So a leader
 * counts the copies of entries of its own term only; everything before such an entry is committed together with it,
 * because the logs match up to there.
 */
import { invariant } from '@quorate/core';
import type { LogIndex } from '../protocol.ts';
import { majorityReached } from '../quorum/majority.ts';
import type { RaftLog, Term } from './log.ts';

export interface CommitView {
  readonly commitIndex: LogIndex;
  readonly currentTerm: Term;
  /** One per member, the leader included: up to where its disk holds the leader's log. */
  readonly matchIndexes: readonly LogIndex[];
}

/** @returns the new commitIndex; never lower than the old one */
export function advanceCommitIndex(log: RaftLog, view: CommitView): LogIndex {
  const heldByMajority = majorityReached(view.matchIndexes) as LogIndex;
  invariant(heldByMajority <= log.lastIndex, 'a majority cannot hold more than its leader wrote');
  if (heldByMajority <= view.commitIndex) return view.commitIndex;

  // Terms never decrease along the log: if this entry is of an older term, so are all before it.
  const isOwnEntry = log.termAt(heldByMajority) === view.currentTerm;
  return isOwnEntry ? heldByMajority : view.commitIndex;
}

/** How far a follower may commit after an append: never past what that append has matched. [Raft fig. 2] */
export function followerCommitIndex(known: {
  readonly commitIndex: LogIndex;
  readonly leaderCommitIndex: LogIndex;
  readonly matchedIndex: LogIndex;
}): LogIndex {
  return Math.max(known.commitIndex, Math.min(known.leaderCommitIndex, known.matchedIndex)) as LogIndex;
}
