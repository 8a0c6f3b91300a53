/**
 * Lets all who wait for the same thing share one poll, so that many waiters do not hold up the work that they wait for.
 *
 * Unlike a query of `SharedReads`, a poll has a signal of its own. With that of a waiter it would begin again at each
 * deadline, and under steady requests it might never get an answer.
 */
import { onAbort } from '@quorate/core/internal';
import type { Receiver } from './outcome.ts';

type Run<Result> = (signal: AbortSignal) => Promise<Result>;

interface Poll<Result> {
  /** Each with the function that stops listening to its signal. */
  readonly waiters: Map<Receiver<Result>, () => void>;
  readonly ending: AbortController;
}

export class SharedPolls<Result = void> {
  readonly #polls = new Map<string, Poll<Result>>();

  /**
   * Joins the poll that has this key, or starts it. The signal of `run` aborts when its last waiter has left.
   * @throws the reason of `signal`, or what the poll throws
   */
  wait(key: string, signal: AbortSignal, run: Run<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const { waiters, ending } = this.#polls.get(key) ?? this.#start(key, run);
      const waiter = { resolve, reject };
      const leave = (): void => {
        reject(signal.reason);
        if (!waiters.delete(waiter) || waiters.size > 0) return;
        this.#polls.delete(key);
        ending.abort(signal.reason);
      };
      waiters.set(waiter, onAbort(signal, leave));
    });
  }

  #start(key: string, run: Run<Result>): Poll<Result> {
    const poll: Poll<Result> = { waiters: new Map(), ending: new AbortController() };
    const end = (settle: (waiter: Receiver<Result>) => void): void => {
      if (this.#polls.get(key) === poll) this.#polls.delete(key);
      for (const [waiter, stopListening] of poll.waiters) {
        stopListening();
        settle(waiter);
      }
      poll.waiters.clear();
    };
    run(poll.ending.signal).then(
      (result) => end((waiter) => waiter.resolve(result)),
      (error: unknown) => end((waiter) => waiter.reject(error)),
    );
    this.#polls.set(key, poll);
    return poll;
  }
}
