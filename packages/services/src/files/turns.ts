/** Bounds how much work is under way at a time. */
import type { Clock } from '@quorate/core';
import { whenAborted } from '../client/abort.ts';

/** Runs work in the order of its arrival, at most `limit` at once. */
export class Turns {
  readonly #limit: number;
  readonly #waiting = new Set<() => void>();
  #running = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** How many run or wait. */
  get length(): number {
    return this.#running + this.#waiting.size;
  }

  /** @param signal ends the wait for a turn, with its reason */
  async run<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    if (this.#running < this.#limit) this.#running += 1;
    else await this.#wait(signal);
    try {
      return await work();
    } finally {
      const [next] = this.#waiting;
      if (next === undefined) this.#running -= 1;
      else this.#waiting.delete(next);
      next?.();
    }
  }

  #wait(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const begin = (): void => {
        stopListening?.();
        resolve();
      };
      this.#waiting.add(begin);
      const stopListening =
        signal &&
        whenAborted(signal, () => {
          this.#waiting.delete(begin);
          reject(signal.reason);
        });
    });
  }
}

/** Does the work for each item, at most `limit` at once. After a failure no more is begun. */
export async function forEachAtOnce<Item>(
  items: readonly Item[],
  limit: number,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  // The failure of one loop closes a generator for all of them.
  const waiting = (function* () {
    yield* items;
  })();
  await Promise.all(
    Array.from({ length: limit }, async () => {
      for (const item of waiting) await work(item);
    }),
  );
}

const stepsBetweenBreaks = 1_000;

/** For a long loop that awaits the result in each step, so that the thread does other work in between. */
export function breaksFor(clock: Clock): () => Promise<void> | undefined {
  let steps = 0;
  return () =>
    ++steps % stepsBetweenBreaks === 0 ? new Promise((resolve) => clock.defer(resolve)) : undefined;
}
