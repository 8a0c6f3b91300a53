/** The resource's side of fencing: it refuses a holder that has lost its lock without knowing it yet. */
import { CodedError } from '@quorate/core';
import { checkName, checkWhole } from '../limits.ts';

/**
 * Remembers the highest token of each lock, in memory. A resource that outlives its process has to store the token with
 * its data instead.
 */
export class Fence {
  readonly #highest = new Map<string, number>();

  /**
   * To be called in the same turn as the access that it guards.
   * @throws CodedError `ERR_LEASE_EXPIRED` for a token older than one that was seen; `ERR_OPTION_INVALID`
   */
  check(name: string, token: number): void {
    checkName('name', name);
    checkWhole('token', token, 1);
    const highest = this.#highest.get(name) ?? 0;
    if (token < highest) {
      const line = `token ${token} of the lock ${JSON.stringify(name)} is older than ${highest}, which was seen`;
      throw new CodedError('ERR_LEASE_EXPIRED', line, { name, token, highest });
    }
    this.#highest.set(name, token);
  }
}
