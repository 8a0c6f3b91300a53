/**
 * What a member does when it is told from outside that a peer's thread has ended, or that its node is silent.
 * See `leadership/peer-down-notices.ts`.
 */
import type { NodeId } from '@quorate/core';
import { expectLateMessages, ownTurnMs } from '../leadership/peer-down-notices.ts';
import { forgetLeader, resetStandTimer, standSooner } from './following.ts';
import { stand } from './proposer.ts';
import { keepActive, quiesceIfAllAnswered } from './quiescence.ts';
import type { Leading, MultiPaxosState } from './state.ts';

/** The thread of `peer` has ended. If it led, its followers need not wait for its silence. */
export function onPeerDown(state: MultiPaxosState, peer: NodeId): void {
  expectLateMessages(state.lateMessages, peer, state);
  if (state.proposer.phase === 'leading') notePeerGone(state, state.proposer, peer);
  if (state.leader !== peer) return;
  forgetLeader(state);
  standSooner(state, peer);
  if (state.nowMs >= state.standAtMs) stand(state);
}

/**
 * The node of `peer` has not been heard for an election timeout. Unlike the end of a thread, silence proves nothing: a
 * quiesced acceptor wakes, and sticks to its leader until a timeout has passed.
 */
export function onPeerSilent(state: MultiPaxosState, peer: NodeId): void {
  const { proposer, options } = state;
  if (proposer.phase === 'leading') {
    // This is told again and again as long as the peer stays away.
    // The node may be no member of this group.
    if (proposer.peers.get(peer)?.isGone !== false) return;
    notePeerGone(state, proposer, peer);
    // It may be this node that is cut off: the next rounds will tell.
    if (proposer.quiescence.isQuiesced) keepActive(state, proposer);
    return;
  }
  if (state.leader !== peer || !state.isQuiesced) return;
  state.isQuiesced = false;
  resetStandTimer(state);
  // The timeout has passed already, unless the leader was heard since.
  if (state.nowMs - state.leaderHeardMs < options.electionTimeoutMs[0]) return;
  state.standAtMs = ownTurnMs(state, peer);
}

/** A leader does not wait for a peer that is gone before it falls silent: that one will ask when it is back. */
function notePeerGone(state: MultiPaxosState, leading: Leading, gone: NodeId): void {
  const peer = leading.peers.get(gone);
  if (peer === undefined) return;
  peer.isGone = true;
  peer.refusedMs = Number.NEGATIVE_INFINITY;
  quiesceIfAllAnswered(state, leading);
}
