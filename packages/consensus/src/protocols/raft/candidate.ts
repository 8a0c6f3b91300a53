/**
 * Standing for election: first ask whether it could be won, then ask for votes. [Raft §5.2], [RaftThesis §9.6]
 */

import type { NodeId } from '@quorate/core';
import { mayStand } from '../leadership/election-back-off.ts';
import { type PendingGrant, timeForGrantsMs } from '../leadership/pending-grant.ts';
import { isSwitchedOff } from '../leadership/variant.ts';
import { isMajority } from '../quorum/majority.ts';
import { assumeLeadership } from './leader.ts';
import type { Term } from './log.ts';
import type { PreVoteReply, PreVoteRequest, TimeoutNow, VoteReply, VoteRequest } from './message.ts';
import { becomeCandidate, becomePreCandidate } from './role-change.ts';
import {
  askAgainAtMs,
  type Campaigner,
  type Effects,
  knownLeader,
  type RaftState,
  resetElectionTimer,
} from './state.ts';

/** Starts with pre-votes, so that a server which cannot win does not raise anybody's term. */
export function campaign(state: RaftState, effects: Effects): void {
  const campaigner = becomePreCandidate(state);
  if (isSwitchedOff(state.options, 'pre-vote') || isMajority(state.options.members, campaigner.grantedBy)) {
    standForElection(state, noTransfer);
    return;
  }
  const request = preVoteRequest(state);
  for (const to of state.peers) effects.push({ type: 'send', to, message: request });
}

/** The leader of `term` hands its lead over to this server, which stands at once. [RaftThesis §3.10] */
export function onTimeoutNow(state: RaftState, from: NodeId, { term }: TimeoutNow): void {
  const { role, currentTerm } = state;
  const isFromLeader = role.name === 'follower' && role.leader === from && term === currentTerm;
  if (isFromLeader && mayCampaign(state)) standForElection(state, term);
}

function standForElection(state: RaftState, transferredFrom: Term): void {
  const candidate = becomeCandidate(state, transferredFrom);
  const request = voteRequest(state, candidate);
  for (const to of state.peers) state.durability.sendWhenWritten(to, request);
}

/**
 * A server whose disk does not answer cannot make its own vote durable, let alone lead: it leaves the election to
 * others.
 */
export function mayCampaign(state: RaftState): boolean {
  if (!mayStand(state.electionBackOff, state.nowMs)) return false;
  return state.durability.waitingMs(state.nowMs) <= state.options.electionTimeoutMs[1];
}

/** Asks those again who have not answered, for requests and answers get lost. */
export function askAgain(state: RaftState, campaigner: Campaigner, effects: Effects): void {
  campaigner.askAgainAtMs = askAgainAtMs(state, campaigner.name);
  const isOwnVoteDurable = state.durability.durableTerm === state.currentTerm;
  if (campaigner.name === 'candidate' && !isOwnVoteDurable) return;
  const message = campaigner.name === 'candidate' ? voteRequest(state, campaigner) : preVoteRequest(state);
  for (const to of state.peers) {
    if (!campaigner.answeredBy.has(to)) effects.push({ type: 'send', to, message });
  }
}

export function onPreVoteReply(state: RaftState, from: NodeId, reply: PreVoteReply): void {
  const { role } = state;
  if (role.name !== 'pre-candidate') return;
  role.answeredBy.add(from);
  if (!reply.granted || reply.term !== state.currentTerm + 1) return;
  role.grantedBy.add(from);
  if (isMajority(state.options.members, role.grantedBy)) standForElection(state, noTransfer);
}

export function onVoteReply(state: RaftState, from: NodeId, reply: VoteReply, effects: Effects): void {
  const { role } = state;
  if (role.name !== 'candidate' || reply.term !== state.currentTerm) return;
  role.answeredBy.add(from);
  if (reply.granted) countVote(state, role, from, effects);
}

/** The vote for oneself is durable. */
export function onOwnVoteDurable(state: RaftState, candidate: Campaigner, effects: Effects): void {
  countVote(state, candidate, state.options.self, effects);
}

/**
 * The vote that this server gave, to itself or another, is durable. The election is decided when others have written
 * theirs.
 */
export function awaitVotesOfOthers(state: RaftState, { sinceMs }: PendingGrant): void {
  if (knownLeader(state) !== undefined) return;
  resetElectionTimer(state);
  state.electionDueMs += timeForGrantsMs(state.nowMs - sinceMs, state.options.electionTimeoutMs[1]);
}

function countVote(state: RaftState, candidate: Campaigner, voter: NodeId, effects: Effects): void {
  candidate.grantedBy.add(voter);
  if (isMajority(state.options.members, candidate.grantedBy)) assumeLeadership(state, 'votes-won', effects);
}

export function preVoteRequest(state: RaftState): PreVoteRequest {
  const { index: lastIndex, term: lastTerm } = state.log.last;
  return { type: 'pre-vote-request', term: (state.currentTerm + 1) as Term, lastIndex, lastTerm };
}

function voteRequest(state: RaftState, { transferredFrom }: Campaigner): VoteRequest {
  const { index: lastIndex, term: lastTerm } = state.log.last;
  return { type: 'vote-request', term: state.currentTerm, lastIndex, lastTerm, transferredFrom };
}

const noTransfer = 0 as Term;
