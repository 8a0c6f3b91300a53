/** A Raft leader hands its lead over: see `leadership/leadership-transfer.ts`. [RaftThesis §3.10] */
import type { NodeId } from '@quorate/core';
import {
  beginTransfer,
  hasTransferFailed,
  isSuccessorDue,
  releaseFollowers,
} from '../leadership/leadership-transfer.ts';
import type { Term } from './log.ts';
import { keepActive } from './quiescence.ts';
import type { Effects, Leader, RaftState } from './state.ts';

/** A leader cannot hand over to itself, to a stranger, or to a second successor at a time, and says so at once. */
export function onTransfer(state: RaftState, leader: Leader, to: NodeId, effects: Effects): void {
  if (leader.transfer?.to === to) return;
  if (leader.transfer !== undefined || !leader.progress.has(to)) {
    effects.push({ type: 'transfer-failed', to });
    return;
  }
  keepActive(state, leader);
  leader.transfer = beginTransfer(to, state.nowMs, state.options.electionTimeoutMs[0]);
  advanceTransfer(state, leader, effects);
}

/** Takes the next step of a transfer that is under way, if its time has come. */
export function advanceTransfer(state: RaftState, leader: Leader, effects: Effects): void {
  const { transfer } = leader;
  if (transfer === undefined) return;
  const { to } = transfer;
  if (hasTransferFailed(transfer, state.nowMs)) {
    leader.transfer = undefined;
    effects.push({ type: 'transfer-failed', to });
    return;
  }
  const hasWholeLog = leader.progress.get(to)?.matchIndex === state.log.lastIndex;
  if (!hasWholeLog || !isSuccessorDue(transfer, state.nowMs, state.options.heartbeatMs)) return;
  releaseFollowers(transfer, leader.lease, state.nowMs);
  effects.push({ type: 'send', to, message: { type: 'timeout-now', term: state.currentTerm } });
}

/**
 * Whether a voter is released from its leader by a candidate to whom the leader of term `transferredFrom` has handed
 * over: it must be the leader that the voter heard last, or a later one. Before a later leader could be elected, the
 * lease of an earlier one had run out or was given up; the other way round that is not so.
 */
export function isReleased(voter: { readonly followedTerm: Term }, transferredFrom: Term): boolean {
  return transferredFrom > 0 && transferredFrom >= voter.followedTerm;
}
