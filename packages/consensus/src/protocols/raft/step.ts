/**
 * One step of a server: it handles an input, emits one write for all that the step changed, reports a change of
 * role, and checks the invariants.
 */
import { assertNever, invariant, type NodeId } from '@quorate/core';
import { endLease } from '../leadership/leader-lease.ts';
import { noteHeard } from '../leadership/recently-active.ts';
import type { Input, LogIndex } from '../protocol.ts';
import {
  askAgain,
  awaitVotesOfOthers,
  campaign,
  mayCampaign,
  onOwnVoteDurable,
  onPreVoteReply,
  onTimeoutNow,
  onVoteReply,
} from './candidate.ts';
import { onAppend, onHeartbeat, onSnapshotReceived } from './follower.ts';
import {
  advanceCommit,
  announceCommit,
  assumeLeadership,
  onHeartbeatReply,
  onPropose,
  onRead,
  tickLeader,
} from './leader.ts';
import { advanceTransfer, onTransfer } from './leadership-transfer.ts';
import type { AppendAccepted, AppendRejected, HeartbeatReply, RaftMessage } from './message.ts';
import { onPeerDown, onPeerSilent } from './peer-down-notices.ts';
import { wakeFollower } from './quiescence.ts';
import { onAppendAccepted, onAppendRejected, onSnapshotSent, releaseSpare } from './replication.ts';
import { becomeFollower } from './role-change.ts';
import {
  type Effects,
  initialTerm,
  knownLeader,
  neutralRole,
  type RaftState,
  writeContext,
} from './state.ts';
import { onPreVoteRequest, onVoteRequest } from './voter.ts';

export function step(state: RaftState, input: Input<RaftMessage>, nowMs: number, effects: Effects): void {
  invariant(nowMs >= state.nowMs, 'time does not go back');
  state.nowMs = nowMs;
  const { currentTerm: termBefore, commitIndex: commitBefore } = state;

  if (state.isDesignated) leadAsDesignated(state, effects);
  handle(state, input, effects);

  state.durability.flush(writeContext(state), effects);
  tellRole(state, effects);
  invariant(state.currentTerm >= termBefore, 'terms never decrease');
  invariant(state.commitIndex >= commitBefore, 'commitIndex never decreases');
  invariant(state.commitIndex <= state.log.lastIndex, 'what is committed is in the log');
  invariant(state.log.snapshot.index <= state.commitIndex, 'a snapshot holds only what is committed');
}

function handle(state: RaftState, input: Input<RaftMessage>, effects: Effects): void {
  const { role } = state;
  switch (input.type) {
    case 'tick':
      tick(state, effects);
      return;
    case 'receive':
      // What comes from a stranger is ignored: it cannot even raise a term.
      if (state.peers.includes(input.from)) receive(state, input.from, input.message, effects);
      return;
    case 'propose':
      if (role.name === 'leader') onPropose(state, role, input.proposals, effects);
      else refuse(state, { type: 'refused', reason: 'not-leader' }, effects);
      return;
    case 'persisted':
      persisted(state, input.mark, effects);
      return;
    case 'read':
      if (role.name === 'leader') onRead(state, role, input, effects);
      else refuse(state, { type: 'read-refused', read: input.read }, effects);
      return;
    case 'peer-down':
      releaseSpare(state, effects);
      onPeerDown(state, input.peer, effects);
      return;
    case 'peer-silent':
      onPeerSilent(state, input.peer, effects);
      return;
    case 'transfer':
      releaseSpare(state, effects);
      if (role.name === 'leader') onTransfer(state, role, input.to, effects);
      return;
    case 'seal':
      if (role.name === 'leader') endLease(role.lease);
      return;
    case 'announce':
      if (role.name === 'leader') announceCommit(state, role, effects);
      return;
    case 'compacted':
      // Afterwards, only a snapshot could replace the entries that are held back.
      releaseSpare(state, effects);
      compacted(state, input.index);
      return;
    case 'snapshot-received': {
      // Only the leader's snapshot may replace a log. Other members offer theirs to a server that does not need it.
      if (!input.leads) return;
      const last = { index: input.last.index, term: input.last.reign };
      onSnapshotReceived(state, { from: input.from, term: input.reign, last }, effects);
      return;
    }
    case 'snapshot-sent': {
      const progress = role.name === 'leader' ? role.progress.get(input.to) : undefined;
      if (progress !== undefined)
        onSnapshotSent(state, { peer: input.to, progress }, input.delivered, effects);
      return;
    }
    default:
      assertNever(input, 'input');
  }
}

/** Whoever asks this server for something looks for a leader: so it must watch its own again. */
function refuse(state: RaftState, refusal: Effects[number], effects: Effects): void {
  wakeFollower(state);
  effects.push(refusal);
}

/** This is the first step of the epoch, so no other server can have stood for election yet. */
function leadAsDesignated(state: RaftState, effects: Effects): void {
  const { currentTerm, votedFor, options, log } = state;
  invariant(
    votedFor === options.self && log.lastIndex === log.snapshot.index,
    'an epoch begins with an empty log',
  );
  invariant(currentTerm === initialTerm, 'a designated leader leads the first term only');
  state.isDesignated = false;
  assumeLeadership(state, 'designated', effects);
  // The no-op gets a write of its own, for the first input may be a proposal, and a write has one append only.
  state.durability.flush(writeContext(state), effects);
}

function tick(state: RaftState, effects: Effects): void {
  const { role, nowMs } = state;
  if (role.name === 'leader') tickLeader(state, role, effects);
  else if (role.name === 'follower' && role.isQuiesced) return;
  else if (!mayCampaign(state)) return;
  else if (nowMs >= state.electionDueMs) campaignUnlessVoting(state, effects);
  else if (role.name !== 'follower' && nowMs >= role.askAgainAtMs) askAgain(state, role, effects);
}

/** Does not stand while its vote is being written: see `leadership/pending-grant.ts`. */
function campaignUnlessVoting(state: RaftState, effects: Effects): void {
  if (state.durability.pendingVote === undefined) campaign(state, effects);
}

function receive(state: RaftState, from: NodeId, message: RaftMessage, effects: Effects): void {
  switch (message.type) {
    case 'pre-vote-request':
      onPreVoteRequest(state, from, message, effects);
      return;
    case 'vote-request':
      onVoteRequest(state, from, message, effects);
      return;
    case 'pre-vote-reply':
      // A granted reply names the term that was asked for, in which nobody is yet.
      if (!message.granted) followHigherTerm(state, message, effects);
      onPreVoteReply(state, from, message);
      return;
    case 'vote-reply':
      followHigherTerm(state, message, effects);
      onVoteReply(state, from, message, effects);
      return;
    case 'append':
      onAppend(state, from, message, effects);
      return;
    case 'heartbeat':
      onHeartbeat(state, from, message, effects);
      return;
    case 'timeout-now':
      onTimeoutNow(state, from, message);
      return;
    case 'append-accepted':
    case 'append-rejected':
    case 'heartbeat-reply':
      followHigherTerm(state, message, effects);
      onReplyToLeader(state, from, message, effects);
      return;
    default:
      assertNever(message, 'message');
  }
}

/** A higher term means that others have gone on without this server: it follows. [Raft §5.1] */
function followHigherTerm(state: RaftState, { term }: RaftMessage, effects: Effects): void {
  if (term > state.currentTerm) becomeFollower(state, 'higher-term', { term, leader: undefined }, effects);
}

function onReplyToLeader(
  state: RaftState,
  from: NodeId,
  reply: AppendAccepted | AppendRejected | HeartbeatReply,
  effects: Effects,
): void {
  const { role } = state;
  // An answer to what this server sent as the leader of an earlier term.
  if (role.name !== 'leader' || reply.term !== state.currentTerm) return;
  const progress = role.progress.get(from);
  invariant(progress !== undefined, 'a leader knows every peer');
  noteHeard(progress, state.nowMs);
  switch (reply.type) {
    case 'append-accepted':
      if (onAppendAccepted(state, { peer: from, progress }, reply, effects)) {
        advanceCommit(state, role, effects);
      }
      advanceTransfer(state, role, effects);
      return;
    case 'append-rejected':
      onAppendRejected(state, { peer: from, progress }, reply, effects);
      return;
    case 'heartbeat-reply':
      onHeartbeatReply(state, role, progress, reply, effects);
      return;
    default:
      assertNever(reply, 'reply');
  }
}

function persisted(state: RaftState, mark: number, effects: Effects): void {
  const vote = state.durability.persisted(mark, state.nowMs);
  const { role } = state;
  if (role.name === 'leader') advanceCommit(state, role, effects);
  if (role.name === 'candidate' && state.durability.durableTerm === state.currentTerm) {
    onOwnVoteDurable(state, role, effects);
  }
  if (vote !== undefined) awaitVotesOfOthers(state, vote);
}

function compacted(state: RaftState, index: LogIndex): void {
  invariant(index <= state.commitIndex, 'only what is committed is compacted');
  if (index > state.log.snapshot.index) state.log.compactTo(index);
}

function tellRole(state: RaftState, effects: Effects): void {
  const role = neutralRole(state.role);
  const leader = knownLeader(state);
  const reign = state.currentTerm;
  const { told } = state;
  if (told.role === role && told.leader === leader && told.reign === reign) return;
  state.told = { role, leader, reign };
  effects.push({ type: 'role', role, leader, reign });
}
