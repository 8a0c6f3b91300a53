/** Tells how long work of like parts will still take, from how fast its parts have ended. */

interface Report {
  readonly fraction: number;
  readonly atMs: number;
}

export class Pace {
  readonly #expectedEndMs: number | undefined;
  /** The pace counts from here, since what came before, such as a start, does not happen again. */
  #first: Report | undefined;
  #last: Report | undefined;
  #parts = 0;

  /** @param expectedMs how long all of it is taken to last, until a part has ended */
  constructor(nowMs: number, expectedMs?: number) {
    this.#expectedEndMs = expectedMs === undefined ? undefined : nowMs + expectedMs;
  }

  reach(fraction: number, atMs: number): void {
    if (this.#first === undefined) {
      this.#first = { fraction, atMs };
    } else if (fraction > (this.#last ?? this.#first).fraction) {
      this.#last = { fraction, atMs };
      this.#parts += 1;
    }
  }

  /** Undefined while nothing is known. */
  leftMs(nowMs: number): number | undefined {
    const [first, last] = [this.#first, this.#last];
    if (first === undefined || last === undefined)
      return this.#expectedEndMs === undefined ? undefined : Math.max(this.#expectedEndMs - nowMs, 0);
    const leftAfter = ({ fraction, atMs }: Report): number =>
      ((atMs - first.atMs) * (1 - fraction)) / (fraction - first.fraction);
    // A part that is overdue is taken to end now.
    const next = { fraction: last.fraction + (last.fraction - first.fraction) / this.#parts, atMs: nowMs };
    return Math.max(leftAfter(last) - (nowMs - last.atMs), leftAfter(next), 0);
  }
}
