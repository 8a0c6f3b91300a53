/**
 * Finding the place up to which two logs are equal, in few steps: whoever rejects an append says where the conflict
 * may begin. [Raft §5.3, end]
 *
 * Terms never decrease along a log. Above the conflict position the follower has no entry of the leader's: either
 * its log ends there, or its terms are higher than the leader's at that place. The leader then skips all of its own
 * entries whose term is above that of the conflict position. So each round settles at least one whole term, where
 * the paper goes back by a single entry.
 */
import type { LogIndex } from '../protocol.ts';
import type { LogPosition, RaftLog } from './log.ts';

/** The follower's side: the last of its positions that may be in the leader's log, which has `prev`. */
export function conflictPosition(log: RaftLog, prev: LogPosition): LogPosition {
  return log.lastAtOrBelow(prev);
}

/**
 * The leader's side: the entry to send after `rejected` did not match.
 * @returns an index of at most `rejected`; at or below the snapshot when the follower needs that
 */
export function nextToProbe(log: RaftLog, rejected: LogIndex, conflict: LogPosition): LogIndex {
  const highest = Math.min(conflict.index, rejected - 1) as LogIndex;
  if (highest < log.snapshot.index) return Math.max(1, highest + 1) as LogIndex;
  return (log.lastAtOrBelow({ index: highest, term: conflict.term }).index + 1) as LogIndex;
}
