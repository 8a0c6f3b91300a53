/** Whom a member follows: how it raises its promise, takes up a leader, forgets it, and gives up its own lead. */
import { invariant, type NodeId } from '@quorate/core';
import { isLateMessage, ownTurnMs } from '../leadership/peer-down-notices.ts';
import { type PendingGrant, timeForGrantsMs } from '../leadership/pending-grant.ts';
import { type Ballot, higherBallot, noSlot } from './ballot.ts';
import { backOffFactorOf, countBallot, drawElectionTimeoutMs, idle, type MultiPaxosState } from './state.ts';

/** Raises the promise, to be durable with this step. A proposer of a lower ballot gives up. */
export function raisePromise(state: MultiPaxosState, ballot: Ballot): void {
  if (ballot <= state.promised) return;
  stopProposing(state);
  countBallot(state);
  state.promised = ballot;
  state.highestBallotSeen = higherBallot(state.highestBallotSeen, ballot);
  state.outbox.changeHardState();
  state.leader = undefined;
  state.leaderWatermark = noSlot;
  // It was quiesced with a leader that is passed by. The next one has not been heard yet, and may never be.
  if (!state.isQuiesced) return;
  state.isQuiesced = false;
  resetStandTimer(state);
}

/** Promises the ballot to a proposer that asks for it, be it this node's own. */
export function grantPromise(state: MultiPaxosState, ballot: Ballot): void {
  raisePromise(state, ballot);
  state.pendingPromise = { mark: state.outbox.markOfThisStep, sinceMs: state.nowMs };
}

/** This acceptor's promise is durable: phase 1 is over when others have written theirs. */
export function awaitPromisesOfOthers(state: MultiPaxosState, { sinceMs }: PendingGrant): void {
  if (state.leader !== undefined) return;
  resetStandTimer(state);
  state.standAtMs += timeForGrantsMs(state.nowMs - sinceMs, state.options.electionTimeoutMs[1]);
}

/**
 * Follows `from` as the leader of `ballot`, which is at least the promised one. It does not if the thread of that
 * leader has ended meanwhile.
 * @returns whether it is followed
 */
export function follow(state: MultiPaxosState, ballot: Ballot, from: NodeId): boolean {
  invariant(ballot >= state.promised, 'only the leader of the highest ballot is followed');
  raisePromise(state, ballot);
  if (isLateMessage(state.lateMessages, from, state.nowMs)) {
    // The notice of its end may have come before anything was heard of its lead.
    if (state.proposer.phase === 'idle') standSooner(state, from);
    return false;
  }
  invariant(
    state.proposer.phase !== 'leading' && state.proposer.phase !== 'preparing',
    'a ballot has one proposer',
  );
  state.proposer = idle;
  if (state.leader !== from) {
    state.leader = from;
    // A new leader does not propose again what it knows to be chosen, so this node asks for what it lacks at once.
    state.catchUpAtMs = state.nowMs;
  }
  state.leaderHeardMs = state.nowMs;
  state.isQuiesced = false;
  resetStandTimer(state);
  return true;
}

/** This acceptor sticks to no leader any more: it has promised a higher ballot, or its leader is gone. */
export function forgetLeader(state: MultiPaxosState): void {
  state.leader = undefined;
  state.leaderHeardMs = Number.NEGATIVE_INFINITY;
  state.isQuiesced = false;
}

/** Gives up what this proposer was doing. If it led, reads that wait are refused. */
export function stopProposing(state: MultiPaxosState): void {
  const { proposer } = state;
  if (proposer.phase === 'leading') {
    for (const read of proposer.reads.unanswered()) state.outbox.effects.push({ type: 'read-refused', read });
    state.leader = undefined;
  }
  if (proposer.phase === 'idle') return;
  state.proposer = idle;
  resetStandTimer(state);
}

/** Draws a new random time to stand, so that proposers that collided do not collide again. */
export function resetStandTimer(state: MultiPaxosState): void {
  const timeoutMs = drawElectionTimeoutMs(state.options, state.random);
  state.standAtMs = state.nowMs + timeoutMs * backOffFactorOf(state);
}

/** `gone` led, and its thread has ended: its followers need not wait for its silence. */
export function standSooner(state: MultiPaxosState, gone: NodeId): void {
  state.standAtMs = Math.min(state.standAtMs, ownTurnMs(state, gone));
}

/** Notes a ballot that somebody else has promised: the next own ballot will be higher. */
export function noteBallot(state: MultiPaxosState, ballot: Ballot): void {
  state.highestBallotSeen = higherBallot(state.highestBallotSeen, ballot);
}
