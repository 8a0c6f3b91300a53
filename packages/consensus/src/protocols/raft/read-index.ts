/** How much a read has to see: everything that was ever committed. [Raft §8], [RaftThesis §6.4] */
import type { LogIndex } from '../protocol.ts';
import type { RaftLog, Term } from './log.ts';

/**
 * Whether a leader's commitIndex covers everything that its predecessors committed. It cannot know that before an entry
 * of its own term is committed, so until then it answers no read, by a round or by its lease. [Raft §8]
 */
export function hasCommittedInOwnTerm(leader: {
  readonly log: RaftLog;
  readonly commitIndex: LogIndex;
  readonly currentTerm: Term;
}): boolean {
  return leader.log.termAt(leader.commitIndex) === leader.currentTerm;
}
