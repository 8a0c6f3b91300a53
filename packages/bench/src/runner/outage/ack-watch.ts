/**
 * Watches the acknowledgements of a load: when the next one comes, and the longest time without any.
 */
import { invariant } from '@quorate/core';
import type { Meter, Outcome } from '../../measurement/load/workload.ts';
import type { OperationCounts } from '../../measurement/result.ts';

export class AckWatch implements Meter {
  readonly #counts = { ok: 0, failed: 0, unknown: 0 };
  #lastAckMs = Number.NEGATIVE_INFINITY;
  #waiting: { readonly counts: () => boolean; readonly resolve: (atMs: number) => void }[] = [];
  /** The longest gap in the open window; undefined if none is open. */
  #longestGapMs: number | undefined;

  get operations(): OperationCounts {
    return { ...this.#counts };
  }

  record(outcome: Outcome, _startedMs: number, endedMs: number): void {
    this.#counts[outcome] += 1;
    if (outcome !== 'ok') return;
    if (this.#longestGapMs !== undefined) {
      this.#longestGapMs = Math.max(this.#longestGapMs, endedMs - this.#lastAckMs);
    }
    this.#lastAckMs = endedMs;
    if (this.#waiting.length === 0) return;
    const done = this.#waiting.filter(({ counts }) => counts());
    this.#waiting = this.#waiting.filter((waiter) => !done.includes(waiter));
    for (const { resolve } of done) resolve(endedMs);
  }

  /**
   * Resolves with the moment of the next acknowledgement that counts.
   * @param counts asked when one arrives
   */
  nextAck(counts: () => boolean = () => true): Promise<number> {
    return new Promise((resolve) => this.#waiting.push({ counts, resolve }));
  }

  /** Starts to look for the longest gap. One that is going on counts from its own start. */
  openWindow(): void {
    invariant(this.#longestGapMs === undefined, 'one window at a time');
    this.#longestGapMs = 0;
  }

  /** @returns the longest time between two acknowledgements, or between the last one and now, in milliseconds */
  closeWindow(nowMs: number): number {
    invariant(this.#longestGapMs !== undefined, 'a window is open');
    const longestMs = Math.max(this.#longestGapMs, nowMs - this.#lastAckMs);
    this.#longestGapMs = undefined;
    return longestMs;
  }
}
