/** A rejected dialler retries every second, so each cause is reported only once a minute. */
import type { Clock } from '../async/clock.ts';

const pauseMs = 60_000;

export class RareWarnings {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #warn: (line: string) => void;
  readonly #warnedAtMs = new Map<string, number>();

  constructor(clock: Pick<Clock, 'nowMs'>, warn: (line: string) => void) {
    this.#clock = clock;
    this.#warn = warn;
  }

  /** @param cause is kept, so an unauthenticated peer must not be able to choose it */
  warn(cause: string, line: string): void {
    const nowMs = this.#clock.nowMs();
    if (nowMs < (this.#warnedAtMs.get(cause) ?? -Infinity) + pauseMs) return;
    this.#warnedAtMs.set(cause, nowMs);
    this.#warn(line);
  }
}
