/** One step of a member: the role that an input concerns handles it, and then everything that came of it is emitted. */
import { assertNever, invariant, type NodeId } from '@quorate/core';
import { endLease } from '../leadership/leader-lease.ts';
import type { Effect, Input, ProtocolStatus } from '../protocol.ts';
import { releaseSpare } from './accept-pipeline.ts';
import { onAccept, onHeartbeat, onPrepare, onPreVote } from './acceptor.ts';
import { laterSlot, proposerOf } from './ballot.ts';
import { awaitPromisesOfOthers } from './following.ts';
import { sendHeartbeats } from './heartbeat.ts';
import { leadAsDesignated } from './initial-state.ts';
import { onAccepted, onHeartbeatReply, onLeaderTick, onOwnWritesDurable, onPropose } from './leader.ts';
import { onTransfer } from './leadership-transfer.ts';
import {
  advanceChosen,
  askForMissing,
  onCatchUp,
  onCatchUpRequest,
  onCompacted,
  onSnapshotReceived,
  onSnapshotSent,
} from './learner.ts';
import type { MultiPaxosMessage } from './message.ts';
import { onPeerDown, onPeerSilent } from './peer-down-notices.ts';
import {
  onNack,
  onOwnPromiseDurable,
  onPreVoteReply,
  onPromise,
  onProposerTick,
  onTransferMessage,
} from './proposer.ts';
import { keepActive, wakeAcceptor } from './quiescence.ts';
import { onRead } from './reads.ts';
import { type MultiPaxosState, ordinalOf } from './state.ts';

const noEffects: Effect<MultiPaxosMessage>[] = [];

export function step(
  state: MultiPaxosState,
  input: Input<MultiPaxosMessage>,
  nowMs: number,
  effects: Effect<MultiPaxosMessage>[],
): void {
  invariant(nowMs >= state.nowMs, 'time does not go back');
  const before = statusOf(state);
  const promisedBefore = state.promised;
  state.nowMs = nowMs;
  state.outbox.effects = effects;
  // First the state machine gets what was known to be chosen before the restart.
  advanceChosen(state, state.recoveredChosenUpTo);
  if (state.isDesignated) leadAsDesignated(state);
  dispatch(state, input);
  const after = statusOf(state);
  if (after.role !== before.role || after.leader !== before.leader || after.reign !== before.reign) {
    effects.push({ type: 'role', role: after.role, leader: after.leader, reign: after.reign });
  }
  state.outbox.flush(state);
  state.outbox.effects = noEffects;
  invariant(state.promised >= promisedBefore, 'the promised ballot never decreases');
  invariant(state.chosenUpTo >= before.commitIndex, 'what is known to be chosen stays known');
  const { proposer } = state;
  if (proposer.phase === 'leading' || proposer.phase === 'preparing') {
    invariant(
      proposer.ballot === state.promised,
      'a proposer has promised its own ballot and nothing higher',
    );
  }
}

function dispatch(state: MultiPaxosState, input: Input<MultiPaxosMessage>): void {
  switch (input.type) {
    case 'tick':
      onTick(state);
      return;
    case 'receive':
      onMessage(state, input.from, input.message);
      return;
    case 'propose':
      wakeAcceptor(state);
      onPropose(state, input.proposals);
      return;
    case 'persisted':
      onPersisted(state, input.mark);
      return;
    case 'read':
      wakeAcceptor(state);
      onRead(state, input);
      return;
    case 'peer-down':
      releaseSpare(state);
      onPeerDown(state, input.peer);
      return;
    case 'peer-silent':
      onPeerSilent(state, input.peer);
      return;
    case 'transfer':
      releaseSpare(state);
      onTransfer(state, input.to);
      return;
    case 'seal':
      onSeal(state);
      return;
    case 'announce':
      onAnnounce(state);
      return;
    case 'compacted':
      // Afterwards, only a snapshot could replace the entries that are held back.
      releaseSpare(state);
      onCompacted(state, input.index);
      return;
    case 'snapshot-received':
      onSnapshotReceived(state, input);
      return;
    case 'snapshot-sent':
      onSnapshotSent(state, input);
      return;
    default:
      assertNever(input, 'an input of Multi-Paxos');
  }
}

function onTick(state: MultiPaxosState): void {
  if (state.proposer.phase === 'leading') {
    onLeaderTick(state, state.proposer);
    return;
  }
  askForMissing(state);
  onProposerTick(state);
}

function onSeal(state: MultiPaxosState): void {
  state.isSealed = true;
  if (state.proposer.phase === 'leading') endLease(state.proposer.lease);
}

function onAnnounce(state: MultiPaxosState): void {
  if (state.proposer.phase !== 'leading') return;
  keepActive(state, state.proposer);
  sendHeartbeats(state, state.proposer);
}

function onPersisted(state: MultiPaxosState, mark: number): void {
  state.outbox.noteDurable(mark, state.nowMs);
  const { proposer, pendingPromise } = state;
  if (proposer.phase === 'preparing' && mark >= proposer.promiseMark) onOwnPromiseDurable(state, proposer);
  if (pendingPromise !== undefined && mark >= pendingPromise.mark) {
    state.pendingPromise = undefined;
    awaitPromisesOfOthers(state, pendingPromise);
  }
  if (proposer.phase === 'leading') onOwnWritesDurable(state, proposer, mark);
  else askForMissing(state);
}

function onMessage(state: MultiPaxosState, from: NodeId, message: MultiPaxosMessage): void {
  const ordinal = ordinalOf(state, from);
  // Messages of strangers are ignored, and below those of proposers that use the ballot of another.
  if (ordinal === undefined || ordinal === state.ordinal) return;
  if (state.proposer.phase === 'leading' && wakesLeader(message)) keepActive(state, state.proposer);
  if (message.type === 'pre-vote' || message.type === 'prepare') wakeAcceptor(state);
  switch (message.type) {
    case 'prepare':
      if (proposerOf(message.ballot) === ordinal) onPrepare(state, from, message);
      return;
    case 'accept':
      if (proposerOf(message.ballot) === ordinal) onAccept(state, from, message);
      return;
    case 'heartbeat':
      if (proposerOf(message.ballot) === ordinal) onHeartbeat(state, from, message);
      return;
    case 'promise':
      onPromise(state, from, message);
      return;
    case 'nack':
      onNack(state, from, message);
      return;
    case 'accepted':
      onAccepted(state, from, message);
      return;
    case 'heartbeat-reply':
      onHeartbeatReply(state, from, message);
      return;
    case 'pre-vote':
      onPreVote(state, from, message);
      return;
    case 'pre-vote-reply':
      onPreVoteReply(state, from, message);
      return;
    case 'catch-up-request':
      onCatchUpRequest(state, from, message);
      return;
    case 'catch-up':
      onCatchUp(state, message);
      return;
    case 'transfer':
      if (proposerOf(message.ballot) === ordinal) onTransferMessage(state, from, message);
      return;
    default:
      assertNever(message, 'a message of Multi-Paxos');
  }
}

/** Whether the sender wants something of the leader. Answers to the leader do not keep it from falling silent. */
function wakesLeader({ type }: MultiPaxosMessage): boolean {
  return type === 'pre-vote' || type === 'catch-up-request' || type === 'prepare' || type === 'nack';
}

/** The status in the words of the protocol interface: a proposer in phase 1 is a candidate. */
export function statusOf(state: MultiPaxosState): ProtocolStatus {
  const { phase } = state.proposer;
  return {
    role: phase === 'leading' ? 'leader' : phase === 'preparing' ? 'candidate' : 'follower',
    leader: state.leader,
    reign: state.promised,
    commitIndex: state.chosenUpTo,
    lastIndex: laterSlot(state.log.last, state.chosenUpTo),
    snapshotIndex: state.log.forgottenUpTo,
    rests: state.proposer.phase === 'leading' ? state.proposer.quiescence.isQuiesced : state.isQuiesced,
    backlogSentAtMs: state.backlogSentAtMs,
  };
}
