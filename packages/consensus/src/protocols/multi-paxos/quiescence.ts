/** When a Multi-Paxos leader and its acceptors fall silent: see `leadership/quiescence.ts`. */
import { haveAllAnswered, isIdle, wakeLeader } from '../leadership/quiescence.ts';
import { nextSlot } from './ballot.ts';
import { resetStandTimer } from './following.ts';
import { confirmedRound } from './round-confirmation.ts';
import type { Leading, MultiPaxosState } from './state.ts';

/** Decides whether the round that is being sent announces that the leader falls silent. */
export function announceQuiescence(state: MultiPaxosState, leading: Leading): boolean {
  const quiesces = mayQuiesce(state, leading);
  leading.quiescence.announcedRound = quiesces ? leading.round : undefined;
  if (quiesces) leading.spare.paused();
  return quiesces;
}

/** Whether everything is chosen and known to every peer that is there, and nobody has wanted anything lately. */
function mayQuiesce(state: MultiPaxosState, leading: Leading): boolean {
  const { quiesces } = state.options;
  if (quiesces !== true || !isIdle(leading.quiescence, state, true)) return false;
  if (leading.lastProposed > state.chosenUpTo || !leading.reads.isEmpty) return false;
  if (leading.transfer !== undefined || state.outbox.diskSilenceMs(state.nowMs) > 0) return false;
  for (const peer of leading.peers.values()) {
    if (!peer.isGone && peer.learnedUpTo < state.chosenUpTo) return false;
  }
  return true;
}

/** An acceptor has answered: if it was the last one to be waited for, the leader falls silent. */
export function quiesceIfAllAnswered(state: MultiPaxosState, leading: Leading): void {
  const { quiescence, peers } = leading;
  if (!haveAllAnswered(quiescence, peers.values())) return;
  if (confirmedRound(state, leading) === leading.round) quiescence.isQuiesced = true;
}

/** Somebody wants something of the leader. */
export function keepActive({ nowMs }: MultiPaxosState, leading: Leading): void {
  if (wakeLeader(leading.quiescence, leading.peers.values(), nowMs)) leading.heartbeatAtMs = nowMs;
}

/** The leader falls silent. An acceptor that knows everything that is chosen waits without a timer from now on. */
export function quiesceWithLeader(state: MultiPaxosState): void {
  if (state.chosenUpTo < state.leaderWatermark) return;
  state.isQuiesced = true;
  state.standAtMs = Number.POSITIVE_INFINITY;
}

/**
 * Somebody wants something of an acceptor. If it was quiesced, its election timer starts now, and so does the time for
 * which it sticks to its leader: until now it had no reason to miss it.
 */
export function wakeAcceptor(state: MultiPaxosState): void {
  const { proposer, leader } = state;
  if (proposer.phase === 'leading' || !state.isQuiesced) return;
  state.isQuiesced = false;
  state.leaderHeardMs = state.nowMs;
  resetStandTimer(state);
  // Whoever asks may not reach the leader. This message does, and wakes it: then it sends heartbeats, if it still leads.
  if (leader === undefined) return;
  state.outbox.send(leader, { type: 'catch-up-request', fromSlot: nextSlot(state.chosenUpTo) });
}
