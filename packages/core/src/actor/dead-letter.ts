/** What the runtime reports about a message that is lost. */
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
   */
  readonly reason: 'no-actor' | 'no-link' | 'stopped' | 'overloaded' | 'invalid';
  readonly message: unknown;
}
