/** The lock requests of one lease on the client's side. However an acquire fails, it leaves nothing in the queue. */
import { CodedError, hasCode } from '@quorate/core';
import { pause } from '../client/abort.ts';
import { type Call, endlessMs } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import type { LeaseKeeper } from '../lease/lease-keeper.ts';
import { commandKind, type LockWish } from '../message.ts';
import { Grants } from './grants.ts';
import { HeldLock } from './held-lock.ts';
import type { Lock } from './lock.ts';

const retryAfterMs = 100;

export class LockRequests {
  readonly keeper: LeaseKeeper;
  readonly #group: ServiceGroup;
  readonly #grants: Grants;
  /** By name, until the cluster has confirmed them. */
  readonly #withdrawals: Map<string, Promise<void>>;
  #lastNumber = 0;

  /** @param former the requests of the lease that this one replaces */
  constructor(group: ServiceGroup, keeper: LeaseKeeper, former?: LockRequests) {
    this.#withdrawals = former === undefined ? new Map() : former.#withdrawals;
    this.#group = group;
    this.#grants = new Grants(group, keeper.id);
    this.keeper = keeper;
  }

  /** Undefined only if the wish does not wait. */
  async acquire(wish: LockWish, call: Call): Promise<Lock | undefined> {
    const { keeper } = this;
    const { ended } = keeper;
    call.endsWith(ended).throwIfAborted();
    // A caller that tries again must not meet its own former request: a barrier would count it twice.
    const withdrawal = this.#withdrawals.get(wish.name);
    if (withdrawal !== undefined) await call.unlessAborted(() => withdrawal);
    this.#lastNumber += 1;
    const number = this.#lastNumber;
    const command = [commandKind.acquire, keeper.id, number, wish] as const;
    // The release that follows a failed call undoes a lock, whichever comes first. It cannot close a barrier again.
    const options = { signal: wish.mode === 'barrier' ? call.signal : ended, timeoutMs: endlessMs };
    this.#grants.expect(number);
    try {
      let token = await call.unlessAborted(() => this.#group.proposeUntilKnown<number>(command, options));
      if (token === 0) {
        if (!wish.waits) return undefined;
        call.lateError = () => notGranted(wish);
        token = await call.unlessAborted(() => this.#grants.tokenOf(number));
      }
      // The process may have stood still while the grant was under way.
      if (keeper.state === 'jeopardy') await call.unlessAborted(() => keeper.changed());
      ended.throwIfAborted();
      return new HeldLock({ clock: this.#group.clock, requests: this, number, wish, token });
    } catch (error) {
      this.#withdraw(wish.name, number);
      throw error;
    } finally {
      this.#grants.forget(number);
    }
  }

  /** Tries until it is done, or the cluster has ended the lease, which does the same. Never rejects. */
  async release(number: number): Promise<void> {
    const { id, gone, revoking } = this.keeper;
    // One command then ends all requests.
    if (revoking !== undefined) await revoking;
    while (!gone.aborted) {
      try {
        await this.#group.propose([commandKind.release, id, number], { signal: gone });
        return;
      } catch (error) {
        if (hasCode(error, 'ERR_LEASE_EXPIRED')) return this.keeper.noteGone(error);
        await pause(this.#group.clock, retryAfterMs, gone);
      }
    }
  }

  #withdraw(name: string, number: number): void {
    const done = Promise.all([this.#withdrawals.get(name), this.release(number)]).then(() => {
      if (this.#withdrawals.get(name) === done) this.#withdrawals.delete(name);
    });
    this.#withdrawals.set(name, done);
  }
}

function notGranted({ name, mode, count }: LockWish): CodedError {
  const shown = JSON.stringify(name);
  const line =
    mode === 'barrier'
      ? `fewer than ${count} parties came to the barrier ${shown} in time`
      : `the lock ${shown} was not granted in time`;
  return new CodedError('ERR_LOCK_HELD', line, { name });
}
