/** A granted lock on the client's side: it notifies the app before the lock can be lost. */
import type { CallOptions } from '@quorate/consensus';
import { cleanupLimitsOf } from '@quorate/consensus/client/cleanup';
import { timeoutMsOf } from '@quorate/consensus/client/waiting-call';
import { type Clock, CodedError, type Timer } from '@quorate/core';
import { Alarms } from '../client/alarms.ts';
import { Call } from '../client/call.ts';
import type { Receiver } from '../client/outcome.ts';
import type { LockWish } from '../format/message.ts';
import type { LeaseKeeper } from '../lease/lease-keeper.ts';
import type { Lock } from './lock.ts';

export interface Grant {
  readonly clock: Clock;
  readonly requests: { readonly keeper: LeaseKeeper; release(number: number, done: () => void): void };
  readonly number: number;
  readonly wish: LockWish;
  readonly token: number;
}

const noOptions = {};
const defaultTimeoutMs = timeoutMsOf(noOptions);

export class HeldLock implements Lock {
  readonly name: string;
  readonly token: number;
  readonly #grant: Grant;
  /** Made when the app first looks at it: most holders never do, and it costs as much as the rest of a lock. */
  #loss: AbortController | undefined;
  #stopListening: (() => void) | undefined;
  #timer: Timer | undefined;
  #state: 'held' | 'releasing' | 'released' = 'held';
  /** The calls of `release` that wait for its answer. */
  #releases: readonly Receiver<void>[] = [];

  /** For how long the lease of a lock certainly lasts without another renewal. */
  static leaseLeftMs(lock: Lock): number {
    return #grant in lock && !lock.signal.aborted ? lock.#grant.requests.keeper.certainForMs() : 0;
  }

  constructor(grant: Grant) {
    this.#grant = grant;
    this.name = grant.wish.name;
    this.token = grant.token;
  }

  get signal(): AbortSignal {
    this.#loss ??= new AbortController();
    this.#stopListening ??= this.#grant.requests.keeper.listen(() => this.#review());
    this.#review();
    return this.#loss.signal;
  }

  async release(options: CallOptions = noOptions): Promise<void> {
    // This follows the rule of `cleanUp` without its promises, which show in the throughput.
    if (this.#state === 'held') this.#startRelease();
    const { timeoutMs = defaultTimeoutMs, signal } = cleanupLimitsOf(options);
    if (this.#state === 'released') return;
    const call = new Call(this.#grant.clock, { timeoutMs, signal });
    try {
      call.lateError = releaseUnanswered;
      const step = call.beginStep<void>();
      this.#releases = this.#releases.concat(step);
      await step.promise;
    } finally {
      call[Symbol.dispose]();
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release().catch(() => undefined);
  }

  #startRelease(): void {
    this.#state = 'releasing';
    this.#grant.requests.release(this.#grant.number, () => {
      this.#state = 'released';
      for (const release of this.#releases) release.resolve();
    });
    this.#review();
  }

  /** While its lease is in jeopardy, the lock-delay still keeps others out. */
  #review(): void {
    if (this.#loss === undefined || this.#loss.signal.aborted) return;
    const { clock, requests, wish } = this.#grant;
    const { state, ended } = requests.keeper;
    this.#timer?.cancel();
    if (this.#state !== 'held') return this.#lose(this.#error('was released'));
    if (ended.aborted) return this.#lose(ended.reason);
    if (state === 'safe') return;
    const leftMs = requests.keeper.certainForMs(wish.lockDelayMs);
    if (leftMs <= 0) return this.#lose(this.#error('may be lost: its lease could not be renewed in time'));
    this.#timer = Alarms.of(clock).after(Math.max(leftMs, 0.1), leftMs, () => this.#review());
  }

  #lose(reason: unknown): void {
    this.#stopListening?.();
    this.#loss?.abort(reason);
  }

  #error(what: string): CodedError {
    const { name, token } = this;
    return new CodedError('ERR_LEASE_EXPIRED', `the lock ${JSON.stringify(name)} ${what}`, { name, token });
  }
}

function releaseUnanswered(): CodedError {
  return new CodedError(
    'ERR_OUTCOME_UNKNOWN',
    'timed out waiting for the release, which continues in the background',
    {},
  );
}
