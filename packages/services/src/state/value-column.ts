/**
 * The values of consecutive changes. Runs of short texts are joined into one string: the history outlives the young
 * generation, so the garbage collector would copy each of them twice.
 */
import type { StoredValue } from '../value.ts';

type Value = StoredValue | undefined;

const runLength = 32;
/** A longer text stays as it is, and is shared with its entry in the store. */
const shortLengthMax = 64;

export class ValueColumn {
  /** The complete runs. */
  readonly #runs: (readonly Value[] | string)[] = [];
  /** For the values in joined runs: where each ends. */
  readonly #ends: Uint16Array;
  #open: Value[] = [];
  #isOpenShort = true;
  #openLength = 0;

  constructor(valuesMax: number) {
    this.#ends = new Uint16Array(valuesMax);
  }

  push(value: Value): void {
    if (typeof value === 'string' && value.length <= shortLengthMax) {
      this.#openLength += value.length;
      this.#ends[this.#runs.length * runLength + this.#open.length] = this.#openLength;
    } else this.#isOpenShort = false;
    if (this.#open.push(value) < runLength) return;
    this.#runs.push(this.#isOpenShort ? this.#open.join('') : this.#open);
    this.#open = [];
    this.#isOpenShort = true;
    this.#openLength = 0;
  }

  at(index: number): Value {
    const run = this.#runs[Math.floor(index / runLength)] ?? this.#open;
    const inRun = index % runLength;
    if (typeof run !== 'string') return run[inRun];
    return run.slice(inRun === 0 ? 0 : this.#ends[index - 1], this.#ends[index]);
  }
}
