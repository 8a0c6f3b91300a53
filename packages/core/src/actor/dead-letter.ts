/** What the runtime reports about a message that is lost, and what it releases. */
import { closePorts } from '../attachments.ts';
import { Parcel } from '../wire/parcel.ts';
import type { QueuedMessage } from './actor-context.ts';
import type { Address } from './address.ts';

/** A message that no actor received. */
export interface DeadLetter {
  readonly to: Address;
  /** `node/-` if no actor sent it. */
  readonly from: Address;
  /**
   * - `no-actor`: there is no such actor.
   * - `no-link`: there is no link to its node.
   * - `stopped`: the actor ended before it handled the message.
   * - `overloaded`: its mailbox was full.
   * - `invalid`: it does not accept such a message.
   * - `interrupted`: the actor or its node ended while the message was in progress. Only this one may have had an effect.
   */
  readonly reason: 'no-actor' | 'no-link' | 'stopped' | 'overloaded' | 'invalid' | 'interrupted';
  readonly message: unknown;
}

/** Must be called for a letter that no handler will get. It closes the ports that have left their sender. */
export function discard({ message, attachments }: QueuedMessage): void {
  closePorts(message instanceof Parcel && message.isAccepted ? message.attachments : attachments);
}
