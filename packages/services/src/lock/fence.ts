/** The resource's side of fencing: rejects a holder that has lost its lock but does not know it yet. */
import { CodedError } from '@quorate/core';
import { checkName, checkWhole } from '../format/limits.ts';

/**
 * Protects an in-memory resource from stale lock holders, by remembering the highest fencing token that it
 * has seen for each lock.
 *
 * The tokens are kept only in memory. A resource that outlives the process must store the token with its data
 * instead.
 *
 * @example
 * ```ts
 * const fence = new Fence();
 * await locks.using('printer', (lock) => {
 *   fence.check(lock.name, lock.token); // throws if the fence has seen a newer token
 *   console.log('printing');
 * });
 * ```
 */
export class Fence {
  readonly #highest = new Map<string, number>();

  /**
   * Checks a fencing token and records it. Access the resource synchronously after this call, with no `await`
   * in between.
   *
   * @throws `ERR_LEASE_EXPIRED` if a higher token has already been seen for this lock.
   * @throws `ERR_OPTION_INVALID` if the name or the token is invalid.
   */
  check(name: string, token: number): void {
    checkName('name', name);
    checkWhole('token', token, 1);
    const highest = this.#highest.get(name) ?? 0;
    if (token < highest) {
      const line = `token ${token} of the lock ${JSON.stringify(name)} is older than token ${highest}, which the fence has already seen`;
      throw new CodedError('ERR_LEASE_EXPIRED', line, { name, token, highest });
    }
    this.#highest.set(name, token);
  }
}
