/** Who may get a vote: these rules make sure that a new leader has every committed entry. [Raft §5.2, §5.4.1] */
import type { NodeId } from '@quorate/core';
import type { LogPosition, Term } from './log.ts';

/** Election restriction: later term wins, then longer log. [Raft §5.4.1] */
export function isAtLeastAsUpToDate(candidate: LogPosition, voter: LogPosition): boolean {
  if (candidate.term !== voter.term) return candidate.term > voter.term;
  return candidate.index >= voter.index;
}

export interface Voter {
  readonly currentTerm: Term;
  readonly votedFor: NodeId | undefined;
  readonly lastPosition: LogPosition;
}

export interface Candidacy {
  readonly candidate: NodeId;
  readonly term: Term;
  readonly lastPosition: LogPosition;
}

/** One vote in each term, for a candidate of that term whose log is at least as up-to-date as the voter's. [Raft §5.2] */
export function mayGrantVote(voter: Voter, candidacy: Candidacy): boolean {
  const isFree = voter.votedFor === undefined || voter.votedFor === candidacy.candidate;
  return (
    candidacy.term === voter.currentTerm &&
    isFree &&
    isAtLeastAsUpToDate(candidacy.lastPosition, voter.lastPosition)
  );
}

/** A pre-vote says "I would vote for you" and binds nobody. The term must be a new one. [RaftThesis §9.6] */
export function mayGrantPreVote(voter: Voter, candidacy: Candidacy): boolean {
  return (
    candidacy.term > voter.currentTerm && isAtLeastAsUpToDate(candidacy.lastPosition, voter.lastPosition)
  );
}

/**
 * Which of two servers goes first when both ask for pre-votes for the same term and have equal logs: the one whose
 * name comes first. Otherwise two followers that miss their leader at the same moment would grant each other the
 * pre-vote, both stand, both vote for themselves, and lose a whole election timeout.
 *
 * Random election timeouts make that rare [Raft §5.2], but after a peer-down notice both stand within milliseconds.
 * The name must not decide for good, for the one that goes first may be unable to win: so it insists for one
 * heartbeat only.
 */
export function hasPrecedence(own: Candidacy, rival: Candidacy): boolean {
  const { lastPosition: ours } = own;
  const { lastPosition: theirs } = rival;
  const isLogEqual = ours.term === theirs.term && ours.index === theirs.index;
  return own.term === rival.term && isLogEqual && own.candidate < rival.candidate;
}
