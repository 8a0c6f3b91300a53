/** The wall time of a group, as replicated state. It is 0 until version 2 is in force. */
import type { WallStamp } from '@quorate/consensus/format/payload';
import { wallSkewMsMax } from '@quorate/consensus/state/wall-time';

/** Clocks that agree with a majority can differ by this much from each other. A larger step back is a correction. */
const stepBackMsMax = 2 * wallSkewMsMax;

export class WallTime {
  /**
   * Milliseconds since 1970. A deadline has passed if it is at or before this time. It does not go back at a change of
   * leader, but only after a majority of the clocks was set back: otherwise it would stand still until they had caught up.
   */
  nowMs = 0;
  #entryMs = 0;
  /** Not replicated: see `WallTimeUser.takeValidUntilMs`. */
  #validUntilMs = Number.POSITIVE_INFINITY;

  /** The time from which the current entry counts a delay. It is later than `nowMs` while the clocks do not agree. */
  get startMs(): number {
    return Math.max(this.nowMs, this.#entryMs);
  }

  /** @param mayGoBack false while something that has expired still exists, because it would come back */
  advance({ ms, isAgreed }: WallStamp, mayGoBack: boolean): void {
    this.#entryMs = ms;
    if (isAgreed && (ms > this.nowMs || (mayGoBack && this.isSetBackBy(ms)))) this.nowMs = ms;
  }

  isSetBackBy(ms: number): boolean {
    return ms < this.nowMs - stepBackMsMax;
  }

  /** For queries. A linearizable read is answered again after the next entry if the clocks have reached `atMs` already. */
  answerChangesAt(atMs: number): void {
    if (atMs < this.#validUntilMs) this.#validUntilMs = atMs;
  }

  takeValidUntilMs(): number {
    const untilMs = this.#validUntilMs;
    this.#validUntilMs = Number.POSITIVE_INFINITY;
    return untilMs;
  }
}
