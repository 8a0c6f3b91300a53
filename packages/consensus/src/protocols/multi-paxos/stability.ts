/**
 * Rules that keep a working leader in place. Safety does not need them, since any ballot may be prepared at any
 * time. They prevent that one node which is slow, or cut off from some of the others, costs everyone an election.
 * [PaxosLive §4.2, §5.2]
 */
import type { NodeId } from '@quorate/core';
import type { AcceptorSet } from './acceptor-set.ts';
import type { Ballot, Slot } from './ballot.ts';
import { canElectAndChoose, isPhase2Quorum, type PhaseQuorums } from './phase-quorums.ts';

/**
 * Whether an acceptor is released from the leader that it follows, because that leader has handed over to the
 * proposer that asks. The transfer names one ballot: an acceptor that does not know whose ballot it heard last, as
 * after a restart, is not released.
 */
export function leaderHasTransferred(acceptor: {
  readonly leader: NodeId | undefined;
  readonly promised: Ballot;
  readonly transferredFrom: Ballot;
}): boolean {
  return acceptor.leader !== undefined && acceptor.transferredFrom === acceptor.promised;
}

/**
 * Whether an acceptor still holds all that it would have to report. Forgotten slots are chosen: a proposer that asks
 * for them must catch up first, for it would take the missing values for free slots.
 */
export function canReportFrom(acceptor: { readonly fromSlot: Slot; readonly forgottenUpTo: Slot }): boolean {
  return acceptor.fromSlot > acceptor.forgottenUpTo;
}

/** Whether a pre-vote found enough acceptors to make a phase 1 worth its ballot. */
export function preVoteSucceeded(granted: AcceptorSet, quorums: PhaseQuorums): boolean {
  return canElectAndChoose(granted, quorums);
}

/** Whether a leader hears so few acceptors that it can choose nothing, and should give up its lead. */
export function hasLostItsQuorum(heard: AcceptorSet, quorums: PhaseQuorums): boolean {
  return !isPhase2Quorum(heard, quorums);
}

/**
 * Whether another leader could be elected. With a small `acceptQuorum` a leader can serve among fewer acceptors than
 * an election takes: then it keeps its lead, whoever asks for it.
 */
export function canBeSucceeded(present: AcceptorSet, quorums: PhaseQuorums): boolean {
  return canElectAndChoose(present, quorums);
}
