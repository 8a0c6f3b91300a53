/**
 * Shares a node's thread between the SQL of all its groups and everything else. A call cannot be interrupted, and one at
 * its limit outlasts an election timeout. So after a long call no SQL runs for a while, in which the other groups can
 * elect leaders and renew leases. This decides only when a call runs, and never its outcome.
 */
import type { Clock } from '@quorate/core';
import type { TimeBudget } from '../../state/time-budget.ts';

type TurnClock = Pick<Clock, 'nowMs' | 'defer' | 'after'>;

const turnMs = 10;
/** A turn of this length disturbs no heartbeat, and needs no rest. */
const harmlessMs = 50;
/** The nodes do not rest at the same moments. Only if each is free for most of the time is a majority free together. */
const restFactor = 2;
/** A turn also looks long if the process was suspended in it. */
const restMsMax = 10_000;

export class SqlTimeBudget implements TimeBudget {
  readonly #clock: TurnClock;
  readonly #waiting = new Set<() => void>();
  /** Of the present turn. */
  #usedMs = 0;

  constructor(clock: TurnClock) {
    this.#clock = clock;
  }

  get isOver(): boolean {
    return this.#usedMs >= turnMs;
  }

  wait(resume: () => void): void {
    if (this.isOver) this.#waiting.add(resume);
    else this.#clock.defer(resume);
  }

  run<T>(work: (isOver: () => boolean) => T, account = { unsavedMs: 0 }): T {
    const clock = this.#clock;
    const beganMs = clock.nowMs();
    const result = work(() => this.#usedMs + clock.nowMs() - beganMs >= turnMs);
    const wasOver = this.isOver;
    const tookMs = clock.nowMs() - beganMs;
    this.#usedMs += tookMs;
    account.unsavedMs += tookMs;
    if (this.isOver && !wasOver) {
      const restMs = Math.min(restFactor * (this.#usedMs - harmlessMs), restMsMax);
      if (restMs > 0) clock.after(restMs, () => this.#begin());
      else clock.defer(() => this.#begin());
    }
    return result;
  }

  #begin(): void {
    this.#usedMs = 0;
    for (const resume of this.#waiting) {
      if (this.isOver) return;
      this.#waiting.delete(resume);
      resume();
    }
  }
}
