/** What a message is checked against. */
import type { NodeId } from '@quorate/core';
import type { Input, ProtocolStatus } from '../../protocol.ts';
import type { DurableStore } from '../durable-store.ts';

export interface Sender<Message> {
  readonly to: NodeId;
  /** The input of the step that sends the message. */
  readonly input: Input<Message>;
  /** The message that the step received from `to`, if any. */
  readonly request: Message | undefined;
  /** The status after the step. */
  readonly status: ProtocolStatus;
  /** What is certain to be durable when the message leaves. */
  readonly disk: DurableStore;
}

/** @returns why the sender may not claim what the message says, or undefined if it may */
export type ClaimCheck<Message> = (message: Message, sender: Sender<Message>) => string | undefined;
