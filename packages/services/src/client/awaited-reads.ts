/**
 * Counts the reads in flight that some code is waiting for.
 *
 * If a transaction or a task returns while there is one, it has probably forgotten an `await`, and its remaining writes
 * would be lost. A read that was started ahead of time and then not needed is harmless, because no code follows it.
 */
import { Outcome, type Receiver } from './outcome.ts';

export class AwaitedReads {
  #count = 0;
  #onNone: (() => void) | undefined;

  get hasAny(): boolean {
    return this.#count > 0;
  }

  /** As `answer.then(convert)`. The read counts from the moment that code awaits the result until it is answered. */
  track<Answer, T>(answer: Promise<Answer>, convert: (answer: Answer) => T): Promise<T> {
    const read = new AwaitedRead(this, convert);
    answer.then(
      (value) => read.resolve(value),
      (error: unknown) => read.reject(error),
    );
    return read.promise;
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

/** As `AwaitedReads.track`, for an answer that is given to a receiver. */
export class AwaitedRead<Answer, T> implements Receiver<Answer> {
  readonly #outcome = new Outcome<T>(Read);
  readonly promise = this.#outcome.promise as Read<T>;
  readonly #convert: (answer: Answer) => T;

  constructor(reads: AwaitedReads, convert: (answer: Answer) => T) {
    this.#convert = convert;
    this.promise.countIn(reads);
  }

  resolve(answer: Answer): void {
    this.promise.noteAnswered();
    try {
      this.#outcome.resolve(this.#convert(answer));
    } catch (error) {
      this.#outcome.reject(error);
    }
  }

  reject(error: unknown): void {
    this.promise.noteAnswered();
    this.#outcome.reject(error);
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

  countIn(reads: AwaitedReads): void {
    this.#reads = reads;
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

  noteAnswered(): void {
    if (this.#isAwaited) this.#reads?.remove();
    this.#reads = undefined;
  }
}
