/** Slots of a worker that its process uses without a job. They count towards its concurrency, its trials and its drain. */
import { type Clock, CodedError, type Timer } from '@quorate/core';

export interface Slot {
  /** It aborts at the end of a drain. */
  readonly signal: AbortSignal;
  readonly ttlMs: number;
  /** If the borrower sets it, it is called every third of `ttlMs`, unless the last call is in flight. It must not reject. */
  renew?: (() => Promise<unknown>) | undefined;
  giveBack(): void;
}

export interface Lender {
  /** Undefined unless a new job would start here at once, so that no borrower overtakes a job. */
  lend(): Slot | undefined;
  /** Says so if a blocked event loop can explain a lease that was lost just now. */
  readonly blockage: string | undefined;
}

/** For each `Jobs` with a worker of its own. */
export const lenders = new WeakMap<object, Lender>();

export class LentSlots {
  /** How much too late the latest renewals that were late have begun, and when. */
  stall = { durationMs: 0, untilMs: 0 };
  readonly #clock: Clock;
  readonly #ttlMs: number;
  readonly #onReturn: () => void;
  readonly #lent = new Map<Slot, AbortController>();
  readonly #renewing = new Set<Slot>();
  readonly #drains: Timer[] = [];
  #renewal: Timer | undefined;

  constructor(clock: Clock, ttlMs: number, onReturn: () => void) {
    this.#clock = clock;
    this.#ttlMs = ttlMs;
    this.#onReturn = onReturn;
  }

  get count(): number {
    return this.#lent.size;
  }

  lend(): Slot {
    const ended = new AbortController();
    const giveBack = (): void => {
      this.#lent.delete(slot);
      if (this.count === 0) for (const timer of [this.#renewal, ...this.#drains]) timer?.cancel();
      this.#onReturn();
    };
    const slot = { signal: ended.signal, ttlMs: this.#ttlMs, giveBack };
    if (this.count === 0) this.#renewLater();
    this.#lent.set(slot, ended);
    return slot;
  }

  drain(drainMs: number): void {
    const abortAll = (): void => {
      for (const ended of this.#lent.values())
        ended.abort(new CodedError('ERR_STOPPED', 'the worker is shutting down', {}));
    };
    if (drainMs === 0) abortAll();
    else if (this.count > 0) this.#drains.push(this.#clock.after(drainMs, abortAll));
  }

  /** All leases are renewed at the same moment, so that they share a commit. */
  #renewLater(): void {
    const everyMs = Math.floor(this.#ttlMs / 3);
    const dueMs = this.#clock.nowMs() + everyMs;
    this.#renewal = this.#clock.after(everyMs, () => {
      const untilMs = this.#clock.nowMs();
      if (untilMs - dueMs > everyMs) this.stall = { durationMs: untilMs - dueMs, untilMs };
      this.#renewLater();
      for (const slot of this.#lent.keys()) {
        if (slot.renew === undefined || this.#renewing.has(slot)) continue;
        this.#renewing.add(slot);
        void slot.renew().then(() => this.#renewing.delete(slot));
      }
    });
  }
}
