/**
 * The intervals in which a collection is known to have no entry. A range begins behind them. Otherwise a loop that takes
 * the first entry would pass all that it has deleted, each time.
 */
import { SortedMap } from '@quorate/consensus';
import { type Bytes, keyAfter } from '../replicated/pages/collection-keys.ts';

type Interval = [from: Bytes, to: Bytes];

export class Gaps {
  /** The start of each gap by its end. Invariant: no two gaps overlap or touch. */
  readonly #starts = new SortedMap<Bytes, Bytes>();

  /** The same entries lie within the result. */
  narrowed(from: Bytes, to: Bytes, isReverse: boolean): Interval {
    const gap = this.#touching(isReverse ? to : from);
    if (gap === undefined) return [from, to];
    return isReverse ? [from, gap[0]] : [gap[1], to];
  }

  add(from: Bytes, to: Bytes): void {
    if (from >= to) return;
    let [low, high] = [from, to];
    for (const [end, start] of this.#starts.range(from)) {
      if (start > to) break;
      this.#starts.delete(end);
      if (start < low) low = start;
      if (end > high) high = end;
    }
    this.#starts.set(high, low);
  }

  noteSet(key: Bytes): void {
    const gap = this.#touching(key);
    if (gap === undefined) return;
    this.#starts.delete(gap[1]);
    this.add(gap[0], key);
    this.add(keyAfter(key), gap[1]);
  }

  noteDeleted(key: Bytes): void {
    if (this.#touching(key) ?? this.#touching(keyAfter(key))) this.add(key, keyAfter(key));
  }

  #touching(bound: Bytes): Interval | undefined {
    if (this.#starts.size === 0) return undefined;
    const [next] = this.#starts.range(bound);
    return next !== undefined && next[1] <= bound ? [next[1], next[0]] : undefined;
  }
}
