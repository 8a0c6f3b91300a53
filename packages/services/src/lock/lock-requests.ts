/** The lock requests of one lease on the client's side. However an acquire fails, it leaves nothing in the queue. */
import { CodedError, hasCode } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { Call } from '../client/call.ts';
import type { Receiver } from '../client/outcome.ts';
import { repeat } from '../client/repeat.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import { commandKind, type LockWish } from '../format/message.ts';
import type { LeaseKeeper } from '../lease/lease-keeper.ts';
import type { Shards } from '../shard/shards.ts';
import { settleEarlierHolders } from '../transactions/fences.ts';
import { noteGranted } from './abandoned-lock.ts';
import { Grants } from './grants.ts';
import { HeldLock } from './held-lock.ts';
import type { Lock } from './lock.ts';

const retryAfterMs = 100;
const never = Number.POSITIVE_INFINITY;
/** In place of a token: the cluster has rejected the request, and the answer that said why was lost. */
const rejectionLost = -1;

export class LockRequests {
  readonly keeper: LeaseKeeper;
  readonly #group: ServiceGroup;
  readonly #grants: Grants;
  /** By name, until the cluster has confirmed them. */
  readonly #withdrawals: Map<string, Promise<void>>;
  readonly #shards: Shards | undefined;
  /** The requests that the cluster may still have. Undefined if the lease stays without any. */
  #unfinished: Set<number> | undefined;
  #lastNumber = 0;
  /** The highest number of a request that was sent again. */
  #repeatedThrough = 0;
  #attendance: Promise<void> | undefined;

  /**
   * @param former the requests of the lease that this one replaces
   * @param shards of the store whose transactions these locks can guard
   */
  constructor(group: ServiceGroup, keeper: LeaseKeeper, former?: LockRequests, shards?: Shards) {
    this.#shards = shards;
    this.#withdrawals = former === undefined ? new Map() : former.#withdrawals;
    this.#group = group;
    this.#grants = new Grants(group, keeper.id);
    this.keeper = keeper;
  }

  /** See `LeaseKeeper.noteUse`. To be called before the first request. */
  endLeaseWhenUnused(): void {
    this.#unfinished = new Set();
    this.keeper.noteUse(false);
  }

  /** Undefined only if the wish does not wait. @param endsCall whether to dispose of the call, which saves its maker a promise */
  async acquire(wish: LockWish, call: Call, endsCall = false): Promise<Lock | undefined> {
    const { keeper } = this;
    const { ended } = keeper;
    let number: number | undefined;
    try {
      call.endsWith(ended).throwIfAborted();
      // A caller that tries again must not meet its own former request: a barrier would count it twice.
      const withdrawal = this.#withdrawals.get(wish.name);
      if (withdrawal !== undefined) await call.unlessAborted(() => withdrawal);
      const granted = call.beginStep<number>();
      number = ++this.#lastNumber;
      this.#grants.expect(number);
      if (this.#unfinished?.add(number).size === 1) keeper.noteUse(true);
      // The release that follows a failed call undoes a lock, whichever comes first. It cannot close a barrier again.
      this.#enqueue(number, wish, call, granted, wish.mode === 'barrier' ? call.signal : ended);
      const token = await granted.promise;
      if (token === 0 || token === rejectionLost) this.#finished(number);
      if (token === 0) return undefined;
      if (token === rejectionLost) return await this.acquire(wish, call);
      noteGranted(this.#group, token);
      // In the first two cases the token comes without word of earlier holders.
      const mayBeFenced = !wish.waits || number <= this.#repeatedThrough || this.#grants.mayBeFenced(token);
      if (mayBeFenced && wish.space === 'lock' && this.#shards?.isRootAlone === false)
        await settleEarlierHolders(this.#shards, [wish.name, token], call, ended);
      // The process may have stalled while the grant was in flight.
      if (keeper.state === 'jeopardy') await call.unlessAborted(() => keeper.changed());
      ended.throwIfAborted();
      return new HeldLock({ clock: this.#group.clock, requests: this, number, wish, token });
    } catch (error) {
      if (number !== undefined) this.#withdraw(wish.name, number);
      throw error;
    } finally {
      if (number !== undefined) this.#grants.forget(number);
      if (endsCall) call[Symbol.dispose]();
    }
  }

  /** Tries until it is done, or the cluster has ended the lease, which does the same. */
  release(number: number, released: () => void): void {
    const { revoking } = this.keeper;
    const done = (): void => {
      this.#finished(number);
      released();
    };
    // One command then ends all requests.
    if (revoking === undefined) this.#sendRelease(number, done);
    else void revoking.then(() => this.#sendRelease(number, done));
  }

  #finished(number: number): void {
    if (this.#unfinished?.delete(number) === true && this.#unfinished.size === 0) this.keeper.noteUse(false);
  }

  #sendRelease(number: number, done: () => void): void {
    const { id, gone } = this.keeper;
    if (gone.aborted) return done();
    const reject = (error: unknown): void => {
      if (hasCode(error, 'ERR_LEASE_EXPIRED')) this.keeper.noteGone(error);
      void pause(this.#group.clock, retryAfterMs, gone).then(() => this.#sendRelease(number, done));
    };
    this.#group.submit([commandKind.release, id, number], { resolve: done, reject }, never, gone);
  }

  #withdraw(name: string, number: number): void {
    const released = new Promise<void>((resolve) => this.release(number, resolve));
    const done = Promise.all([this.#withdrawals.get(name), released]).then(() => {
      if (this.#withdrawals.get(name) === done) this.#withdrawals.delete(name);
    });
    this.#withdrawals.set(name, done);
  }

  /** @param granted gets the token; 0 if the wish does not wait for one */
  #enqueue(number: number, wish: LockWish, call: Call, granted: Receiver<number>, signal: AbortSignal): void {
    const command = [commandKind.acquire, this.keeper.id, number, wish] as const;
    let mayBeRejected = false;
    const receiver: Receiver<number> = {
      resolve: (token) => {
        if (token !== 0 || !wish.waits) return granted.resolve(token);
        call.lateError = () => notGranted(wish);
        if (wish.mode !== 'barrier') this.#attendance ??= answerRollCalls(this.#group, this.keeper);
        if (mayBeRejected) this.#waitIfQueued(number, call, granted);
        else this.#grants.wait(number, granted);
      },
      reject: (error) => {
        if (!hasCode(error, 'ERR_OUTCOME_UNKNOWN')) return granted.reject(error);
        // A retry finds the request of the first attempt. Only a count that conflicts leaves none behind.
        mayBeRejected = wish.count > 0;
        this.#repeatedThrough = Math.max(this.#repeatedThrough, number);
        this.#group.submit(command, receiver, never, signal);
      },
    };
    this.#group.submit(command, receiver, never, signal);
  }

  /** The cluster answers a retry with 0 both if the request waits and if its first attempt was rejected. */
  #waitIfQueued(number: number, call: Call, granted: Receiver<number>): void {
    this.#group.waitFor<boolean>(['hasRequest', this.keeper.id, number], call).then(
      (isKnown) => (isKnown ? this.#grants.wait(number, granted) : granted.resolve(rejectionLost)),
      (error: unknown) => granted.reject(error),
    );
  }
}

function notGranted({ name, mode, count }: LockWish): CodedError {
  const shown = JSON.stringify(name);
  const line =
    mode === 'barrier'
      ? `timed out waiting for ${count} parties to reach the barrier ${shown}`
      : `timed out waiting for the lock ${shown}`;
  return new CodedError('ERR_LOCK_HELD', line, { name });
}

const rollCallRetryMs = 250;

/**
 * Answers the roll calls of a lease that has waited for a lock, so that the cluster can tell it from a dead waiter. It runs
 * until the lease ends, and never rejects.
 */
async function answerRollCalls(group: ServiceGroup, { id, ended }: LeaseKeeper): Promise<void> {
  using call = new Call(group.clock, {}).endsWith(ended);
  const attend = [commandKind.attend, id] as const;
  const { warn } = group.environment;
  // A lease that stopped answering would never be granted a lock again.
  await repeat(
    { clock: group.clock, signal: ended, warn, retryAfterMs: rollCallRetryMs, retriesNotFound: true },
    async () => {
      await call.step((options) => group.proposeAhead(attend, options));
      await group.waitFor(['rollCall', id], call);
    },
  );
}
