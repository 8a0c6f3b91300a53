/** Limits how many tasks run concurrently, and pauses between them. */
import { whenAborted } from './abort-signal.ts';
import type { Clock } from './clock.ts';

/** Runs `task` for each item, at most `atOnce` at a time. Never rejects: the result says how each task ended. */
export async function mapSettled<T, R>(
  items: readonly T[],
  atOnce: number,
  task: (item: T, at: number) => Promise<R>,
): Promise<PromiseSettledResult<R>[]> {
  const outcomes: PromiseSettledResult<R>[] = [];
  const waiting = items.entries();
  const worker = async (): Promise<void> => {
    for (const [at, item] of waiting) {
      outcomes[at] = await task(item, at).then(
        (value) => ({ status: 'fulfilled', value }),
        (reason: unknown) => ({ status: 'rejected', reason }),
      );
    }
  };
  await Promise.all(Array.from({ length: Math.min(atOnce, items.length) }, worker));
  return outcomes;
}

/** Runs tasks in the order in which they arrive, at most `limit` at a time. */
export class Semaphore {
  readonly #limit: number;
  readonly #waiting = new Set<() => void>();
  #running = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** The number of tasks that are running or waiting. */
  get length(): number {
    return this.#running + this.#waiting.size;
  }

  /** @param signal cancels the wait for a turn; the promise then rejects with its reason */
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

/** Resolves after the delay, or as soon as the signal is aborted. Never rejects. */
export function pause(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const timer = clock.after(delayMs, () => {
      stopListening?.();
      resolve();
    });
    const stopListening =
      signal &&
      whenAborted(signal, () => {
        timer.cancel();
        resolve();
      });
  });
}

/** The first outcome that is a failure. */
export function failureIn(
  outcomes: readonly PromiseSettledResult<unknown>[],
): PromiseRejectedResult | undefined {
  return outcomes.find((outcome) => outcome.status === 'rejected');
}
