/**
 * The time with which a proposer stamps entries, and which `apply` sees as `context.timeMs`. It is the time on which a
 * majority of the clocks agree, except that it never goes back.
 */
import type { Clock } from '@quorate/core';
import { wallSkewMsMax } from '../../state/wall-time.ts';
import type { WallReading, WallSource } from './clock-comparison.ts';

/** If the log is ahead of the clocks by no more than this, its time pauses until they have caught up. */
const standsStillMs = 1_000;
/** A log that is further ahead advances at this rate, so that time still passes while the clocks catch up. */
const slowRate = 0.5;

export class LogTime {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #source: WallSource;
  readonly #warn: ((message: string) => void) | undefined;
  #appliedMs = 0;
  /** A stamp from which the time continues, and the monotonic time at which it was applied. */
  #baseMs = 0;
  #baseAtMs = 0;
  #hasWarned = false;

  /** @param timeMs the latest stamp that was applied so far */
  constructor(
    clock: Pick<Clock, 'nowMs'>,
    source: WallSource,
    timeMs: number,
    warn?: (message: string) => void,
  ) {
    this.#clock = clock;
    this.#source = source;
    this.#warn = warn;
    this.reached(timeMs);
  }

  /** An entry with the stamp `timeMs` was applied. Call it immediately, because the time continues from now. */
  reached(timeMs: number): void {
    if (timeMs <= this.#appliedMs) return;
    const behindMs = this.#continuedMs(slowRate) - timeMs;
    this.#appliedMs = timeMs;
    // A stamp that took a little longer to get here must not set the time back.
    if (behindMs >= 0 && behindMs <= standsStillMs / 2) return;
    this.#baseMs = timeMs;
    this.#baseAtMs = this.#clock.nowMs();
  }

  /** Whether the log has no time yet from which to continue. */
  get isBlank(): boolean {
    return this.#appliedMs === 0;
  }

  /** Whether the log confirms a reading that has no majority yet, as it usually does after a change of leader. */
  confirms({ ms }: WallReading): boolean {
    return Math.abs(ms - this.#continuedMs(1)) <= wallSkewMsMax;
  }

  /** Whole milliseconds since 1970. */
  stampMs(): number {
    const reading = this.#source.read(true);
    const dateMs = this.#dateMs(reading);
    const slowMs = this.#continuedMs(slowRate);
    if (reading.verdict === 'agreed') this.#review(slowMs - dateMs);
    return slowMs - dateMs > standsStillMs ? slowMs : Math.max(0, dateMs);
  }

  /** Without agreement it errs towards the past, because only a stamp that is too early can be corrected. */
  #dateMs({ ms, verdict, reachedMs }: WallReading): number {
    if (verdict === 'agreed') return ms;
    if (this.#appliedMs === 0) return reachedMs ?? ms;
    return Math.max(reachedMs ?? 0, Math.min(ms, this.#continuedMs(1)));
  }

  #continuedMs(rate: number): number {
    if (this.#appliedMs === 0) return 0;
    return this.#baseMs + Math.floor(rate * (this.#clock.nowMs() - this.#baseAtMs));
  }

  #review(aheadMs: number): void {
    if (aheadMs <= 0) this.#hasWarned = false;
    if (aheadMs <= 2 * wallSkewMsMax || this.#hasWarned) return;
    this.#hasWarned = true;
    this.#warn?.(
      `the time in the log is ${Math.round(aheadMs / 1_000)} s ahead of the clocks, which were probably set back. ` +
        'Schedules and expiry follow the clocks, and context.timeMs advances at half speed until they have caught up',
    );
  }
}
