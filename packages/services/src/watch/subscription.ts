/**
 * An iterator that reads ahead, within a bound. It keeps up with the history while its consumer is busy, and unlike a
 * generator it can be ended while it waits.
 */
import { type Clock, CodedError } from '@quorate/core';
import { whenAborted, withCaller } from '@quorate/core/internal';
import type { Call, CallLimits } from '../client/call.ts';
import type { Lifetime } from '../client/lifetime.ts';
import { DeliverySlices } from './delivery-slices.ts';

/**
 * The async iterator that {@link Kv.watch}, {@link Names.watch}, {@link DurableActors.watch} and {@link Locks.holders} return,
 * and {@link DurableActors.entries} with `follow`.
 *
 * It starts with that call, not with the first iteration. It ends when you leave the loop over it, call
 * `close()`, or close its service. The iterator throws:
 *
 * - `ERR_ABORTED` when its `signal` aborts.
 * - `ERR_ASK_TIMEOUT` when its `timeoutMs` elapses.
 * - `ERR_STOPPED` when the cluster stops.
 *
 * @example
 * ```ts
 * await using changes = kv.watch('orders/');
 * await kv.put('orders/1', 'new');
 * console.log((await changes.next()).value); // the put of orders/1
 * ```
 */
export interface Subscription<Item> extends AsyncIterableIterator<Item>, AsyncDisposable {
  /**
   * Ends the subscription and discards the items that have not been read. A loop over it ends without an
   * error.
   */
  close(): void;
}

/** The producer's side of a subscription. */
export interface Feed<Item> {
  readonly call: Call;
  push(items: readonly Item[], bytes: number): void;
  /** Runs code that decodes and pushes items: see `DeliverySlices`. It rejects instead if the subscription has ended. */
  inSlice<T>(deliver: () => T): Promise<T>;
  /** Resolves once at most `bytesMax` bytes are waiting for the consumer. */
  drained(bytesMax: number): Promise<void>;
}

type Owner = Pick<Lifetime, 'call' | 'isClosed'> & { readonly group: { readonly clock: Clock } };

interface Batch<Item> {
  readonly items: readonly Item[];
  readonly bytes: number;
  next: number;
}

/** @param fill The producer. Items that it has pushed are delivered before its completion or its error. */
export function subscribe<Item>(
  lifetime: Owner,
  limits: CallLimits,
  fill: (feed: Feed<Item>) => Promise<void>,
): Subscription<Item> {
  const subscription = new BufferedSubscription<Item>(lifetime, limits);
  fill(subscription).then(
    () => subscription.end(undefined),
    (error: unknown) => subscription.end(error),
  );
  return subscription;
}

class BufferedSubscription<Item> implements Subscription<Item>, Feed<Item> {
  readonly call: Call;
  readonly #slices: DeliverySlices;
  #batches: Batch<Item>[] = [];
  #bytes = 0;
  #hasEnded = false;
  #error: unknown;
  /** Consumer and producer, while they wait for each other. */
  readonly #waiting: (() => void)[] = [];

  constructor(lifetime: Owner, limits: CallLimits) {
    this.#slices = DeliverySlices.of(lifetime.group.clock);
    this.call = lifetime.call(limits);
    this.call.lateError = () => watchTimedOut(limits.timeoutMs);
    const { signal } = this.call;
    whenAborted(signal, () => {
      if (this.#hasEnded) return;
      this.#batches = [];
      this.end(lifetime.isClosed ? undefined : signal.reason);
    });
  }

  push(items: readonly Item[], bytes: number): void {
    if (items.length === 0 || this.#hasEnded) return;
    this.#batches.push({ items, bytes, next: 0 });
    this.#bytes += bytes;
    this.#wake();
  }

  inSlice<T>(deliver: () => T): Promise<T> {
    return this.#slices.run(() => {
      this.call.throwIfAborted();
      return deliver();
    });
  }

  async drained(bytesMax: number): Promise<void> {
    while (this.#bytes > bytesMax && !this.#hasEnded) await this.#change();
  }

  end(error: unknown): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#error = error;
    this.call.abort(error);
    this.call[Symbol.dispose]();
    this.#wake();
  }

  async next(): Promise<IteratorResult<Item>> {
    while (this.#batches.length === 0 && !this.#hasEnded) await this.#change();
    const [batch] = this.#batches;
    if (batch !== undefined) return { done: false, value: this.#takeFrom(batch) };
    const error = this.#error;
    this.#error = undefined;
    if (error !== undefined) throw withCaller(error);
    return { done: true, value: undefined };
  }

  close(): void {
    this.#batches = [];
    this.#error = undefined;
    this.end(undefined);
  }

  async return(): Promise<IteratorResult<Item>> {
    this.close();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  #takeFrom(batch: Batch<Item>): Item {
    batch.next += 1;
    if (batch.next === batch.items.length) {
      this.#batches.shift();
      this.#bytes -= batch.bytes;
      this.#wake();
    }
    return batch.items[batch.next - 1] as Item;
  }

  #change(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #wake(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}

export function watchTimedOut(timeoutMs: number | undefined): CodedError {
  return new CodedError('ERR_ASK_TIMEOUT', `the watch timed out after ${timeoutMs} ms`, {});
}
