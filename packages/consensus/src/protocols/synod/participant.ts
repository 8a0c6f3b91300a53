/**
 * A participant that plays all three roles, as each does in practice. [PaxosSimple §2.5]
 *
 * The caller has the disk, the links and the clock: it passes in messages, carries out effects in order, and decides
 * when to propose, and when to try again. A participant also sends messages to itself.
 */
import { assertNever, invariant, type NodeId } from '@quorate/core';
import { type Acceptor, onAccept, onPrepare, recoverAcceptor } from './acceptor.ts';
import type { AcceptorRecord, ProposerRecord, Step } from './effect.ts';
import { type Learner, newLearner, onAccepted } from './learner.ts';
import type { SynodMessage } from './message.ts';
import { onNack, onPromise, type Proposer, prepare, recoverProposer } from './proposer.ts';

/** Proposer, acceptor and learner in one process. */
export interface Participant<Value> {
  readonly proposer: Proposer<Value>;
  readonly acceptor: Acceptor<Value>;
  readonly learner: Learner<Value>;
}

/**
 * A participant's durable state. Both fields are `undefined` before its first run. A participant that has lost this
 * state must not run again.
 */
export interface StableStorage<Value> {
  readonly proposer: ProposerRecord | undefined;
  readonly acceptor: AcceptorRecord<Value> | undefined;
}

/** An input to {@link stepParticipant}. */
export type ParticipantInput<Value> =
  /** Tries to get a value chosen: `value`, unless another may already have been chosen. Repeat the input to retry. */
  | { readonly type: 'propose'; readonly value: Value }
  | { readonly type: 'receive'; readonly from: NodeId; readonly message: SynodMessage<Value> };

/** Returns the contents of `storage` after the `record` of a `persist` effect has been written. */
export function writtenTo<Value>(
  storage: StableStorage<Value>,
  record: ProposerRecord | AcceptorRecord<Value>,
): StableStorage<Value> {
  return record.role === 'proposer' ? { ...storage, proposer: record } : { ...storage, acceptor: record };
}

/**
 * Creates a participant, or recovers one from its stable storage.
 * @param names `participants` lists all of them, including `self`. Each is a proposer, an acceptor and a learner.
 */
export function startParticipant<Value>(
  names: { readonly self: NodeId; readonly participants: readonly NodeId[] },
  storage: StableStorage<Value>,
): Participant<Value> {
  const { self, participants } = names;
  invariant(participants.includes(self), 'a participant is one of the participants');
  return {
    proposer: recoverProposer({ self, acceptors: participants }, storage.proposer),
    acceptor: recoverAcceptor(participants, storage.acceptor),
    learner: newLearner(participants),
  };
}

/**
 * Processes one input and returns the next state and the effects to perform. The function is pure, and it ignores
 * outdated messages.
 * @example
 * ```ts
 * import type { NodeId } from 'quorate/core';
 * import { type ParticipantInput, startParticipant, stepParticipant } from 'quorate/synod';
 *
 * // A single participant, which sends every message to itself.
 * const self = 'a' as NodeId;
 * let participant = startParticipant<string>({ self, participants: [self] }, { proposer: undefined, acceptor: undefined });
 * const inputs: ParticipantInput<string>[] = [{ type: 'propose', value: 'blue' }];
 * for (const input of inputs) {
 *   const { state, effects } = stepParticipant(participant, input);
 *   participant = state;
 *   for (const effect of effects) {
 *     if (effect.type === 'learned') console.log(effect.value); // blue
 *     if (effect.type === 'send') inputs.push({ type: 'receive', from: self, message: effect.message });
 *     if (effect.type === 'persist') {
 *       // A real participant must make effect.record durable here.
 *       for (const { message } of effect.thenSend) inputs.push({ type: 'receive', from: self, message });
 *     }
 *   }
 * }
 * ```
 */
export function stepParticipant<Value>(
  participant: Participant<Value>,
  input: ParticipantInput<Value>,
): Step<Participant<Value>, Value> {
  if (input.type === 'propose') return asProposer(participant, prepare(participant.proposer, input.value));
  const { from, message } = input;
  switch (message.type) {
    case 'prepare':
      return asAcceptor(participant, onPrepare(participant.acceptor, from, message));
    case 'promise':
      return asProposer(participant, onPromise(participant.proposer, from, message));
    case 'accept':
      return asAcceptor(participant, onAccept(participant.acceptor, from, message));
    case 'accepted': {
      const { state, effects } = onAccepted(participant.learner, from, message);
      return { state: { ...participant, learner: state }, effects };
    }
    case 'nack':
      return asProposer(participant, onNack(participant.proposer, message));
    default:
      return assertNever(message, 'a message of the Synod');
  }
}

function asProposer<Value>(
  participant: Participant<Value>,
  { state, effects }: Step<Proposer<Value>, Value>,
): Step<Participant<Value>, Value> {
  return { state: { ...participant, proposer: state }, effects };
}

function asAcceptor<Value>(
  participant: Participant<Value>,
  { state, effects }: Step<Acceptor<Value>, Value>,
): Step<Participant<Value>, Value> {
  return { state: { ...participant, acceptor: state }, effects };
}
