/**
 * The numbers that the lock requests of one lease have used. Commands of a client may overtake each other, so an acquire
 * can arrive after the release that withdrew it; it must not take a lock that will never be released.
 */

export type SavedNumbers = readonly [through: number, above: readonly number[]];

/** A client counts from 1 and skips no number, so few are ever kept. */
export class UsedNumbers {
  #through: number;
  readonly #above: Set<number>;

  constructor([through, above]: SavedNumbers = [0, []]) {
    this.#through = through;
    this.#above = new Set(above);
  }

  /** @returns whether the number is new */
  use(number: number): boolean {
    if (number <= this.#through || this.#above.has(number)) return false;
    if (number === this.#through + 1) this.#through = number;
    else this.#above.add(number);
    while (this.#above.delete(this.#through + 1)) this.#through += 1;
    return true;
  }

  save(): SavedNumbers {
    return [this.#through, [...this.#above]];
  }
}
