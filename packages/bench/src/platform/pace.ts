/** Tells how long work of like parts will still take, from how fast its parts have ended. */

interface Report {
  readonly fraction: number;
  readonly atMs: number;
}

export class Pace {
  readonly #expectedEndMs: number | undefined;
  /** The pace counts from the last report of 0, since what came before, such as a start, does not happen again. */
  #beganMs: number;
  #last: Report | undefined;
  #parts = 0;

  /** @param expectedMs how long all of it is taken to last, until a part has ended */
  constructor(nowMs: number, expectedMs?: number) {
    this.#beganMs = nowMs;
    this.#expectedEndMs = expectedMs === undefined ? undefined : nowMs + expectedMs;
  }

  reach(fraction: number, atMs: number): void {
    if (fraction === 0) {
      this.#beganMs = atMs;
    } else if (fraction > (this.#last?.fraction ?? 0)) {
      this.#last = { fraction, atMs };
      this.#parts += 1;
    }
  }

  /** Undefined while nothing is known. */
  leftMs(nowMs: number): number | undefined {
    const last = this.#last;
    if (last === undefined)
      return this.#expectedEndMs === undefined ? undefined : Math.max(this.#expectedEndMs - nowMs, 0);
    const leftAfter = ({ fraction, atMs }: Report): number =>
      ((atMs - this.#beganMs) * (1 - fraction)) / fraction;
    // A part that is overdue is taken to end now.
    const next = { fraction: last.fraction + last.fraction / this.#parts, atMs: nowMs };
    return Math.max(leftAfter(last) - (nowMs - last.atMs), leftAfter(next), 0);
  }
}
