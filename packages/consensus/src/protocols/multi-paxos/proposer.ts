/**
 * The proposer until it leads: when it stands, the pre-vote, and phase 1 over all open slots at once.
 * [PaxosSimple §2.2, §3], [PaxosModerately]
 */
import type { NodeId } from '@quorate/core';
import { mayStand } from '../leadership/election-back-off.ts';
import { isLateMessage } from '../leadership/peer-down-notices.ts';
import { isSwitchedOff } from '../leadership/variant.ts';
import { hasAcceptor, noAcceptors, withAcceptor } from './acceptor-set.ts';
import {
  type Ballot,
  ballotAbove,
  higherBallot,
  laterSlot,
  nextSlot,
  noBallot,
  type Slot,
} from './ballot.ts';
import { grantPromise, noteBallot, resetStandTimer, stopProposing } from './following.ts';
import { beginToLead } from './leader.ts';
import { learnChosen } from './learner.ts';
import type { MultiPaxosMessage, Nack, PreVoteReply, Promised, TransferMessage } from './message.ts';
import { isPhase1Quorum } from './phase-quorums.ts';
import { presentOf } from './present-acceptors.ts';
import { canBeSucceeded, preVoteSucceeded } from './stability.ts';
import {
  backOffFactorOf,
  idle,
  type MultiPaxosState,
  ordinalOf,
  type Preparing,
  type PreVoting,
  silenceMsMax,
} from './state.ts';
import { ReportedValues } from './value-adoption.ts';

/** Time has passed for a proposer that does not lead. */
export function onProposerTick(state: MultiPaxosState): void {
  const { proposer } = state;
  if (state.nowMs >= state.standAtMs) {
    // Does not stand while its promise is being written (`leadership/pending-grant.ts`), unless the disk hangs: then
    // that may never end.
    if (state.pendingPromise === undefined || !isDiskWell(state)) stand(state);
  } else if (proposer.phase === 'pre-voting' && state.nowMs >= proposer.resendAtMs) {
    sendPreVote(state, proposer);
  } else if (proposer.phase === 'preparing' && state.nowMs >= proposer.resendAtMs) {
    resendPrepare(state, proposer);
  }
}

/** The leader is silent, or the last attempt has failed: asks the others whether they would promise. */
export function stand(state: MultiPaxosState): void {
  resetStandTimer(state);
  state.proposer = idle;
  state.leader = undefined;
  if (!isFitToLead(state)) return;
  if (isSwitchedOff(state.options, 'pre-vote')) {
    prepare(state, noBallot);
    return;
  }
  state.preVoteCount += 1;
  const preVoting: PreVoting = {
    phase: 'pre-voting',
    preVote: state.preVoteCount,
    granted: withAcceptor(noAcceptors, state.ordinal),
    resendAtMs: 0,
  };
  state.proposer = preVoting;
  sendPreVote(state, preVoting);
  prepareIfPreVoteWon(state, preVoting);
}

/** A node that cannot make its own promise durable could not lead. */
function isFitToLead(state: MultiPaxosState): boolean {
  return isDiskWell(state) && mayStand(state.electionBackOff, state.nowMs);
}

function isDiskWell(state: MultiPaxosState): boolean {
  return state.outbox.diskSilenceMs(state.nowMs) < silenceMsMax(state);
}

function sendPreVote(state: MultiPaxosState, preVoting: PreVoting): void {
  preVoting.resendAtMs = state.nowMs + state.options.heartbeatMs / 5;
  const fromSlot = nextSlot(state.chosenUpTo);
  for (const peer of state.peers) {
    if (hasAcceptor(preVoting.granted, ordinalOf(state, peer) ?? state.ordinal)) continue;
    state.outbox.send(peer, { type: 'pre-vote', preVote: preVoting.preVote, fromSlot });
  }
}

export function onPreVoteReply(state: MultiPaxosState, from: NodeId, reply: PreVoteReply): void {
  noteBallot(state, reply.promised);
  const { proposer } = state;
  const ordinal = ordinalOf(state, from);
  if (proposer.phase !== 'pre-voting' || proposer.preVote !== reply.preVote) return;
  if (!reply.granted || ordinal === undefined) return;
  proposer.granted = withAcceptor(proposer.granted, ordinal);
  prepareIfPreVoteWon(state, proposer);
}

function prepareIfPreVoteWon(state: MultiPaxosState, preVoting: PreVoting): void {
  if (preVoteSucceeded(preVoting.granted, state.quorums)) prepare(state, noBallot);
}

/**
 * The leader of the promised ballot hands its lead over to this node. Such a message for any other ballot is out of
 * date.
 */
export function onTransferMessage(state: MultiPaxosState, from: NodeId, { ballot }: TransferMessage): void {
  if (state.leader !== from || state.promised !== ballot || !isFitToLead(state)) return;
  prepare(state, ballot);
}

/**
 * Phase 1(a), once for all open slots. The proposer promises its ballot to itself, and makes that durable before it
 * sends anything: otherwise it could use the same ballot again after a restart, for another value.
 */
function prepare(state: MultiPaxosState, transferredFrom: Ballot): void {
  const ballot = ballotAbove(higherBallot(state.promised, state.highestBallotSeen), state);
  grantPromise(state, ballot);
  state.isQuiesced = false;
  const fromSlot = nextSlot(state.chosenUpTo);
  state.proposer = {
    phase: 'preparing',
    ballot,
    fromSlot,
    transferredFrom,
    promiseMark: state.outbox.markOfThisStep,
    promisedBy: noAcceptors,
    nextPages: new Map(),
    reported: new ReportedValues(),
    resendAtMs: prepareAgainAtMs(state),
  };
  resetStandTimer(state);
  // Without peers there is nothing to send: the promise alone is written.
  for (const peer of state.peers)
    state.outbox.sendOnceDurable(peer, prepareMessage(state.proposer, fromSlot));
}

function resendPrepare(state: MultiPaxosState, preparing: Preparing): void {
  if (!hasAcceptor(preparing.promisedBy, state.ordinal)) return;
  preparing.resendAtMs = prepareAgainAtMs(state);
  for (const peer of state.peers) {
    if (hasAcceptor(preparing.promisedBy, ordinalOf(state, peer) ?? state.ordinal)) continue;
    state.outbox.send(peer, prepareMessage(preparing, pageWanted(state, preparing, peer)));
  }
}

function prepareAgainAtMs(state: MultiPaxosState): number {
  return state.nowMs + state.options.heartbeatMs * backOffFactorOf(state);
}

function prepareMessage({ ballot, transferredFrom }: Preparing, fromSlot: Slot): MultiPaxosMessage {
  return { type: 'prepare', ballot, fromSlot, transferredFrom };
}

/** The proposer's own promise is durable: it counts as one acceptor's. */
export function onOwnPromiseDurable(state: MultiPaxosState, preparing: Preparing): void {
  preparing.promisedBy = withAcceptor(preparing.promisedBy, state.ordinal);
  leadIfPromised(state, preparing);
}

export function onPromise(state: MultiPaxosState, from: NodeId, message: Promised): void {
  const { proposer } = state;
  const ordinal = ordinalOf(state, from);
  // A promise for another ballot of this proposer says nothing about this one.
  if (proposer.phase !== 'preparing' || message.ballot !== proposer.ballot || ordinal === undefined) return;
  if (hasAcceptor(proposer.promisedBy, ordinal)) return;
  if (!bringsPage(message, pageWanted(state, proposer, from))) return;
  // A phase 1 that makes progress goes on, however many pages it takes.
  resetStandTimer(state);
  for (const entry of message.accepted) proposer.reported.report(entry);
  learnChosen(
    state,
    message.accepted.filter((entry) => entry.index <= message.chosenUpTo),
  );
  if (message.nextPage === undefined) {
    proposer.promisedBy = withAcceptor(proposer.promisedBy, ordinal);
    leadIfPromised(state, proposer);
    return;
  }
  proposer.nextPages.set(from, message.nextPage);
  state.outbox.send(from, prepareMessage(proposer, pageWanted(state, proposer, from)));
}

/**
 * Whether a page of a promise contains the next slot that is wanted. It may begin before that slot: others may have
 * told meanwhile that more slots are chosen.
 */
function bringsPage({ fromSlot, nextPage }: Promised, wanted: Slot): boolean {
  return fromSlot <= wanted && (nextPage === undefined || nextPage > wanted);
}

/** Where the report of `acceptor` continues. Slots that are known to be chosen by now need no report. */
function pageWanted(state: MultiPaxosState, preparing: Preparing, acceptor: NodeId): Slot {
  const next = preparing.nextPages.get(acceptor) ?? preparing.fromSlot;
  return laterSlot(next, nextSlot(state.chosenUpTo));
}

function leadIfPromised(state: MultiPaxosState, preparing: Preparing): void {
  // The own promise must be durable in any case, so that this ballot is not used again after a restart.
  if (!hasAcceptor(preparing.promisedBy, state.ordinal)) return;
  if (isPhase1Quorum(preparing.promisedBy, state.quorums)) beginToLead(state, preparing);
}

/**
 * An acceptor has promised a higher ballot, and accepts nothing under this one any more. So the leader gives up its
 * lead if there are enough acceptors to elect another leader; otherwise it goes on with the others.
 */
export function onNack(state: MultiPaxosState, from: NodeId, message: Nack): void {
  noteBallot(state, message.promised);
  const { proposer } = state;
  if (proposer.phase !== 'preparing' && proposer.phase !== 'leading') return;
  if (message.ballot !== proposer.ballot || message.promised <= proposer.ballot) return;
  if (proposer.phase === 'leading') {
    const peer = proposer.peers.get(from);
    // A late message does not show that its sender is there.
    if (peer !== undefined && !isLateMessage(state.lateMessages, from, state.nowMs))
      peer.refusedMs = state.nowMs;
    if (!canBeSucceeded(presentOf(state, proposer), state.quorums)) return;
  }
  stopProposing(state);
}
