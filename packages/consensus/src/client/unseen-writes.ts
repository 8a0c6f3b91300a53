/**
 * The writes of a transaction whose failure the app has not seen when its function returns: their promise has no handler,
 * or has not settled. The transaction must not commit without one of them.
 */
import type { Clock } from '@quorate/core';
import { throwWithCaller } from '@quorate/core/internal';

export class UnseenWrites {
  readonly #unseen = new Set<Promise<unknown>>();

  /** Returns the promise for the app. */
  track<T>(write: Promise<T>): Promise<T> {
    return new Tracked(write, this.#unseen);
  }

  /**
   * Waits for these writes, and for those that their callbacks make. Resolves with the first failure, if any.
   * @param clock lets those callbacks run
   */
  async failure(clock: Pick<Clock, 'defer'>): Promise<PromiseRejectedResult | undefined> {
    while (this.#unseen.size > 0) {
      const writes = [...this.#unseen];
      this.#unseen.clear();
      const failed = (await Promise.allSettled(writes)).find((outcome) => outcome.status === 'rejected');
      if (failed !== undefined) return failed;
      await new Promise<void>((resolve) => clock.defer(resolve));
    }
    return undefined;
  }
}

/** `await` calls `then` on a subclass of `Promise`, but not on a plain one. */
class Tracked<T> extends Promise<T> {
  readonly #write: Promise<T>;
  readonly #unseen: Set<Promise<unknown>>;

  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  constructor(write: Promise<T>, unseen: Set<Promise<unknown>>) {
    super((resolve, reject) => void write.then(resolve, reject));
    this.#write = write;
    this.#unseen = unseen.add(write);
    // The transaction reports the error, so it must not also end the process.
    super.then(
      () => unseen.delete(write),
      () => undefined,
    );
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    const see = (): void => void this.#unseen.delete(this.#write);
    // An `await` may be that of a function which the app does not wait for, so it counts only once it gets the error.
    if (typeof onValue === 'function' && typeof onError === 'function') super.then(undefined, see);
    else see();
    if (typeof onError !== 'function') return new Tracked(super.then(onValue), this.#unseen);
    // V8 finds no caller behind a promise with several handlers, but it does behind the `onValue` of an `await`.
    return super.then(onValue, (error) =>
      Promise.reject(error).catch(throwWithCaller).then(onValue, onError),
    );
  }

  override finally(onSettled?: (() => void) | null): Promise<T> {
    this.#unseen.delete(this.#write);
    return new Tracked(this.#write.finally(onSettled), this.#unseen);
  }
}
