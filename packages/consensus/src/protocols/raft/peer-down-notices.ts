/**
 * What a Raft server does when it is told from outside that a peer's thread has ended, or that its node is silent.
 * See `leadership/peer-down-notices.ts`.
 */
import type { NodeId } from '@quorate/core';
import { expectLateMessages, ownTurnMs } from '../leadership/peer-down-notices.ts';
import { campaign, mayCampaign } from './candidate.ts';
import { keepActive } from './quiescence.ts';
import { becomeFollower } from './role-change.ts';
import { type Effects, type RaftState, resetElectionTimer } from './state.ts';

/** The thread of `peer` has ended. */
export function onPeerDown(state: RaftState, peer: NodeId, effects: Effects): void {
  expectLateMessages(state.lateMessages, peer, state);
  noteGone(state, peer);
  if (state.role.name !== 'follower' || state.role.leader !== peer) return;
  becomeFollower(state, 'leader-down', { term: state.currentTerm, leader: undefined }, effects);
  // The leader's thread answers no reads any more, so nobody has to stick to it.
  state.leaderHeardMs = Number.NEGATIVE_INFINITY;
  standInTurn(state, peer, effects);
}

/**
 * The node of `peer` has not been heard for an election timeout. Unlike the end of a thread, silence proves nothing: a
 * quiesced follower wakes, and sticks to its leader until a timeout has passed.
 */
export function onPeerSilent(state: RaftState, peer: NodeId, effects: Effects): void {
  const { role, nowMs, options } = state;
  noteGone(state, peer);
  if (role.name !== 'follower' || role.leader !== peer || !role.isQuiesced) return;
  role.isQuiesced = false;
  resetElectionTimer(state);
  // The timeout has passed already, unless the leader was heard since.
  if (nowMs - state.leaderHeardMs >= options.electionTimeoutMs[0]) standInTurn(state, peer, effects);
}

/**
 * A leader does not wait for a peer that is gone before it falls silent. But it may be this server that is cut off: so
 * it wakes, and the next rounds will tell.
 */
function noteGone(state: RaftState, peer: NodeId): void {
  const { role } = state;
  if (role.name !== 'leader') return;
  const progress = role.progress.get(peer);
  if (progress === undefined || progress.isGone) return;
  progress.isGone = true;
  keepActive(state, role);
}

function standInTurn(state: RaftState, gone: NodeId, effects: Effects): void {
  state.electionDueMs = ownTurnMs(state, gone);
  if (state.electionDueMs === state.nowMs && mayCampaign(state)) campaign(state, effects);
}
