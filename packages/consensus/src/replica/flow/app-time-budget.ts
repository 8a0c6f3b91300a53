/**
 * Shares a node's thread between the app's state machines of all its groups and everything else. With a slice for each
 * group, a heartbeat would wait for one slow command of every group.
 */
import type { Clock } from '@quorate/core';
import type { TimeBudget } from '../../state/time-budget.ts';

const turnMs = 10;
/** A heartbeat and its answer take several turns of the event loop, which must not each wait for such a long call. */
const longMs = 20;
const restMs = 2;
/** Longer than a turn, because the client needs another round trip for the queries that were left. */
const queriesMsMax = 40;

export class AppTimeBudget implements TimeBudget {
  isOver = false;
  readonly #clock: Pick<Clock, 'nowMs' | 'defer' | 'after'>;
  readonly #waiting = new Set<() => void>();
  #usedMs = 0;

  constructor(clock: Pick<Clock, 'nowMs' | 'defer' | 'after'>) {
    this.#clock = clock;
  }

  wait(resume: () => void): void {
    if (this.isOver) this.#waiting.add(resume);
    else this.#clock.defer(resume);
  }

  run<T>(work: (isOver: () => boolean) => T): T {
    const clock = this.#clock;
    const beganMs = clock.nowMs();
    const result = work(() => clock.nowMs() - beganMs >= queriesMsMax);
    this.spent(clock.nowMs() - beganMs);
    return result;
  }

  spent(ms: number): void {
    this.#usedMs += ms;
    if (this.isOver || this.#usedMs < turnMs) return;
    this.isOver = true;
    if (ms >= longMs && this.#waiting.size > 0) this.#clock.after(restMs, this.#begin);
    else this.#clock.defer(this.#begin);
  }

  readonly #begin = (): void => {
    this.#usedMs = 0;
    this.isOver = false;
    for (const resume of this.#waiting) {
      if (this.isOver) return;
      this.#waiting.delete(resume);
      resume();
    }
  };
}
