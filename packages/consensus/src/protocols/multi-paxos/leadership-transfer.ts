/**
 * A Multi-Paxos leader hands its lead over: see `leadership/leadership-transfer.ts`.
 *
 * Any proposer may prepare at any time; it is only that acceptors do not answer it while they stick to their leader. So
 * the prepare of the successor names the ballot whose leader has handed over, and whoever follows that ballot answers.
 * Since everything was chosen and learned before, its phase 1 is one round that reports no value.
 */
import type { NodeId } from '@quorate/core';
import {
  beginTransfer,
  hasTransferFailed,
  isSuccessorDue,
  releaseFollowers,
} from '../leadership/leadership-transfer.ts';
import { noSlot } from './ballot.ts';
import { sendHeartbeats } from './heartbeat.ts';
import { presentOf } from './present-acceptors.ts';
import { keepActive } from './quiescence.ts';
import { canBeSucceeded } from './stability.ts';
import type { Leading, MultiPaxosState, Transfer } from './state.ts';

/** A leader cannot hand over to itself, to a stranger, or to a second successor at a time, and says so at once. */
export function onTransfer(state: MultiPaxosState, to: NodeId): void {
  const leading = state.proposer;
  if (leading.phase !== 'leading' || leading.transfer?.to === to) return;
  if (leading.transfer !== undefined || !leading.peers.has(to)) {
    state.outbox.effects.push({ type: 'transfer-failed', to });
    return;
  }
  keepActive(state, leading);
  const [electionTimeoutMinMs] = state.options.electionTimeoutMs;
  leading.transfer = { ...beginTransfer(to, state.nowMs, electionTimeoutMinMs), announcedUpTo: noSlot };
  advanceTransfer(state, leading);
}

/** Takes the next step of a leadership transfer that is under way, if its time has come. */
export function advanceTransfer(state: MultiPaxosState, leading: Leading): void {
  const { transfer } = leading;
  if (transfer === undefined) return;
  if (hasTransferFailed(transfer, state.nowMs)) return failTransfer(state, leading, transfer);
  if (leading.lastProposed > state.chosenUpTo) return;
  const learnedUpTo = leading.peers.get(transfer.to)?.learnedUpTo ?? noSlot;
  if (learnedUpTo < state.chosenUpTo) {
    if (transfer.announcedUpTo < state.chosenUpTo) sendHeartbeats(state, leading);
    transfer.announcedUpTo = state.chosenUpTo;
    return;
  }
  if (!isSuccessorDue(transfer, state.nowMs, state.options.heartbeatMs)) return;
  // A small `acceptQuorum` lets a leader serve among fewer acceptors than it takes to elect another one.
  if (!canBeSucceeded(presentOf(state, leading), state.quorums))
    return failTransfer(state, leading, transfer);
  releaseFollowers(transfer, leading.lease, state.nowMs);
  state.outbox.send(transfer.to, { type: 'transfer', ballot: leading.ballot });
}

function failTransfer(state: MultiPaxosState, leading: Leading, { to }: Transfer): void {
  leading.transfer = undefined;
  state.outbox.effects.push({ type: 'transfer-failed', to });
}
