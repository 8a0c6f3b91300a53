/**
 * The writes of a transaction that were rejected through a promise. If the app does not handle such a promise, it has not
 * learned that the write is missing, so the transaction must not commit.
 */
export class RejectedWrites {
  readonly #unhandled = new Set<Rejection<unknown>>();

  /** Undefined if every rejection has a handler. */
  get first(): PromiseRejectedResult | undefined {
    for (const { reason } of this.#unhandled) return { status: 'rejected', reason };
    return undefined;
  }

  /** Returns the promise for the app. */
  add(reason: unknown): Promise<never> {
    return new Rejection<never>(Promise.reject(reason), reason, this.#unhandled);
  }
}

/** `await` calls `then` on a subclass of `Promise`, but not on a plain one. */
class Rejection<T> extends Promise<T> {
  readonly reason: unknown;
  readonly #unhandled: Set<Rejection<unknown>>;

  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  constructor(rejected: Promise<T>, reason: unknown, unhandled: Set<Rejection<unknown>>) {
    super((resolve, reject) => void rejected.then(resolve, reject));
    this.reason = reason;
    this.#unhandled = unhandled.add(this);
    // The transaction reports the error, so it must not also end the process.
    super.then(undefined, () => undefined);
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.#unhandled.delete(this);
    const next = super.then(onValue, onError);
    return typeof onError === 'function' ? next : new Rejection(next, this.reason, this.#unhandled);
  }

  override finally(onSettled?: (() => void) | null): Promise<T> {
    return new Rejection(super.finally(onSettled), this.reason, this.#unhandled);
  }
}
