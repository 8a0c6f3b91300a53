/**
 * Counts the reads in flight that some code is waiting for.
 *
 * If a transaction or a task returns while there is one, it has probably forgotten an `await`, and its remaining writes
 * would be lost. A read that was started ahead of time and then not needed is harmless, because no code follows it.
 */
export class AwaitedReads {
  #count = 0;
  #onNone: (() => void) | undefined;

  get hasAny(): boolean {
    return this.#count > 0;
  }

  /** As `answer.then(convert)`. The read counts from the moment that code awaits the result until it is answered. */
  track<Answer, T>(answer: Promise<Answer>, convert: (answer: Answer) => T): Promise<T> {
    return Read.after(answer, convert, this);
  }

  add(): void {
    this.#count += 1;
  }

  remove(): void {
    if (--this.#count === 0) this.#onNone?.();
  }

  /** Resolves when the count next falls to zero. It serves one caller at a time. */
  answered(): Promise<void> {
    return new Promise((resolve) => {
      this.#onNone = resolve;
    });
  }
}

/** `await` calls `then` on a subclass of `Promise`, but not on a plain one. */
class Read<T> extends Promise<T> {
  /** Undefined once it is answered. */
  #reads: AwaitedReads | undefined;
  #isAwaited = false;

  static override get [Symbol.species](): PromiseConstructor {
    return Promise;
  }

  static after<Answer, T>(
    answer: Promise<Answer>,
    convert: (answer: Answer) => T,
    reads: AwaitedReads,
  ): Read<T> {
    const read: Read<T> = new Read<T>((resolve, reject) => {
      answer.then(
        (value) => {
          read.#noteAnswered();
          try {
            resolve(convert(value));
          } catch (error) {
            reject(error);
          }
        },
        (error: unknown) => {
          read.#noteAnswered();
          reject(error);
        },
      );
    });
    read.#reads = reads;
    return read;
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    const next = super.then(onValue, onError);
    if (this.#reads === undefined) return next;
    // A `catch` alone usually keeps an unneeded read from becoming an unhandled rejection.
    if (typeof onValue !== 'function') return this.#reads.track(next, (value) => value);
    if (!this.#isAwaited) this.#reads.add();
    this.#isAwaited = true;
    return next;
  }

  #noteAnswered(): void {
    if (this.#isAwaited) this.#reads?.remove();
    this.#reads = undefined;
  }
}
