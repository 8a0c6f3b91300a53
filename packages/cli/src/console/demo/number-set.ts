/** A set of whole numbers, stored as runs. It stays small while the numbers have few gaps, however many there are. */

/** `to` is excluded. */
export type Run = [from: number, to: number];

export class NumberSet {
  /** Ascending, with a gap between any two. */
  readonly #runs: Run[];

  constructor(runs: readonly Run[] = []) {
    this.#runs = runs.map(([from, to]) => [from, to]);
  }

  /** A copy. */
  get runs(): Run[] {
    return this.#runs.map(([from, to]) => [from, to]);
  }

  /** @returns false if the set had the number already */
  add(number: number): boolean {
    const at = this.#runs.findLastIndex(([from]) => from <= number);
    const [before, after] = [this.#runs[at], this.#runs[at + 1]];
    if (before !== undefined && number < before[1]) return false;
    const joined = [
      before?.[1] === number ? before : undefined,
      after?.[0] === number + 1 ? after : undefined,
    ];
    const run: Run = [joined[0]?.[0] ?? number, joined[1]?.[1] ?? number + 1];
    this.#runs.splice(joined[0] === undefined ? at + 1 : at, joined.filter(Boolean).length, run);
    return true;
  }
}

/** How many numbers of `runs` are not in `others`. */
export function countMissing(runs: readonly Run[], others: readonly Run[]): number {
  let missing = 0;
  for (const [from, to] of runs) {
    missing += to - from;
    for (const [start, end] of others) missing -= Math.max(0, Math.min(to, end) - Math.max(from, start));
  }
  return missing;
}
