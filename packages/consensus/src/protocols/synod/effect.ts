/**
 * Effects: what a rule of the Synod asks its caller to do, besides giving the next state.
 *
 * The type holds the order of writing and sending. A message that promises something is in `thenSend` of the write that
 * records the promise, so no caller can send it first. [PaxosSimple §2.5]: "An acceptor records its intended response
 * in stable storage before actually sending the response."
 */
import type { NodeId } from '@quorate/core';
import type { Ballot } from './ballot.ts';
import type { Proposal, SynodMessage } from './message.ts';

/** The state that a proposer must keep across restarts. */
export interface ProposerRecord {
  readonly role: 'proposer';
  /** The highest ballot that the proposer has tried to issue. It never decreases. */
  readonly tried: Ballot | undefined;
}

/** The state that an acceptor must keep across restarts. */
export interface AcceptorRecord<Value> {
  readonly role: 'acceptor';
  /** The lowest ballot that may still be accepted. It never decreases, and is never lower than `accepted`. */
  readonly promised: Ballot | undefined;
  readonly accepted: Proposal<Value> | undefined;
}

/** A message and its recipient, which may be the sender itself. */
export interface Outgoing<Value> {
  readonly to: NodeId;
  readonly message: SynodMessage<Value>;
}

/**
 * An action that the caller must perform for a participant. Perform effects in the order in which they are returned.
 */
export type Effect<Value> =
  /**
   * Durably replace the record of the same role with `record`, then send `thenSend`. A process's writes must become
   * durable in order. A participant that crashes before sending has promised nothing.
   */
  | {
      readonly type: 'persist';
      readonly record: ProposerRecord | AcceptorRecord<Value>;
      readonly thenSend: readonly Outgoing<Value>[];
    }
  /** Send the message immediately. It makes no promise, so it need not wait for a write. */
  | ({ readonly type: 'send' } & Outgoing<Value>)
  /** This value has been chosen. It is reported once per incarnation. */
  | { readonly type: 'learned'; readonly value: Value };

/** The result of a step: the next state, and the effects to perform. */
export interface Step<State, Value> {
  readonly state: State;
  readonly effects: readonly Effect<Value>[];
}
