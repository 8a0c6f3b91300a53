/** How a server answers candidates, whatever its own role is. [Raft §5.2, §5.4.1], [RaftThesis §4.2.3, §9.6] */
import type { NodeId } from '@quorate/core';
import { sticksToLeader } from '../leadership/leader-lease.ts';
import { campaign, mayCampaign, preVoteRequest } from './candidate.ts';
import {
  type Candidacy,
  hasPrecedence,
  mayGrantPreVote,
  mayGrantVote,
  type Voter,
} from './election-restriction.ts';
import { isReleased } from './leadership-transfer.ts';
import type { PreVoteRequest, VoteRequest } from './message.ts';
import { keepActive, wakeFollower } from './quiescence.ts';
import { becomeFollower } from './role-change.ts';
import { type Effects, type RaftState, resetElectionTimer } from './state.ts';

/** A pre-vote binds nobody, so granting it changes neither the term nor the election timer. */
export function onPreVoteRequest(
  state: RaftState,
  from: NodeId,
  request: PreVoteRequest,
  effects: Effects,
): void {
  disturb(state);
  if (request.term > state.currentTerm && hasLeader(state)) return;
  if (insistsOnItsTurn(state, from, request)) {
    // This server asks its rival once more: that one may have ignored the first request because it still had a
    // leader.
    state.durability.sendWhenTermWritten(from, preVoteRequest(state));
    return;
  }
  const granted = mayGrantPreVote(asVoter(state), asCandidacy(from, request));
  const term = granted ? request.term : state.currentTerm;
  state.durability.sendWhenTermWritten(from, { type: 'pre-vote-reply', term, granted });
  if (!granted && request.term > state.currentTerm) campaignInstead(state, effects);
}

/**
 * The candidate has missed the leader too, but its log is too short, as that of a spare follower usually is. This server
 * takes its turn, so that the first timeout of any follower still ends the outage.
 */
function campaignInstead(state: RaftState, effects: Effects): void {
  const { options, role } = state;
  const isFollowing = role.name === 'follower' && role.leader !== undefined;
  if (options.sparesFollowers === true && isFollowing && mayCampaign(state)) campaign(state, effects);
}

/** Whether this server is a rival of the candidate, has precedence, and has not claimed it for too long. */
function insistsOnItsTurn(state: RaftState, from: NodeId, request: PreVoteRequest): boolean {
  const { role, options, nowMs } = state;
  if (role.name !== 'pre-candidate' || nowMs >= role.insistsUntilMs) return false;
  return hasPrecedence(asCandidacy(options.self, preVoteRequest(state)), asCandidacy(from, request));
}

export function onVoteRequest(state: RaftState, from: NodeId, request: VoteRequest, effects: Effects): void {
  disturb(state);
  // A server that sticks to its leader answers only stale requests, and those that it has answered before. That the
  // request is for its own term is not enough: a late reply may have told it of that term, and the leader of the term
  // before may still count on it.
  const isNews = request.term > state.currentTerm || state.votedFor !== from;
  if (request.term >= state.currentTerm && isNews && isBound(state, request)) return;
  if (request.term > state.currentTerm) {
    becomeFollower(state, 'higher-term', { term: request.term, leader: undefined }, effects);
  }
  const granted = mayGrantVote(asVoter(state), asCandidacy(from, request));
  if (granted) {
    if (state.votedFor === undefined) {
      state.votedFor = from;
      state.durability.changeHardState();
    }
    resetElectionTimer(state);
  }
  state.durability.sendWhenWritten(from, { type: 'vote-reply', term: state.currentTerm, granted });
}

/** Whoever asks for votes has missed its leader, so this group must not be quiesced now. */
function disturb(state: RaftState): void {
  wakeFollower(state);
  if (state.role.name === 'leader') keepActive(state, state.role);
}

/** Whether a leader counts on this server to elect nobody else, and has not handed over to this candidate. */
function isBound(state: RaftState, { transferredFrom }: VoteRequest): boolean {
  const followedTerm = state.role.name === 'leader' ? state.currentTerm : state.leaderHeardTerm;
  return hasLeader(state) && !isReleased({ followedTerm }, transferredFrom);
}

/** Whether this server leads, or has just heard who does. */
function hasLeader({ role, leaderHeardMs, nowMs, options }: RaftState): boolean {
  const [electionTimeoutMinMs] = options.electionTimeoutMs;
  return role.name === 'leader' || sticksToLeader({ leaderHeardMs, nowMs, electionTimeoutMinMs });
}

function asVoter({ currentTerm, votedFor, log }: RaftState): Voter {
  return { currentTerm, votedFor, lastPosition: log.last };
}

function asCandidacy(candidate: NodeId, request: PreVoteRequest | VoteRequest): Candidacy {
  const { term, lastIndex, lastTerm } = request;
  return { candidate, term, lastPosition: { index: lastIndex, term: lastTerm } };
}
