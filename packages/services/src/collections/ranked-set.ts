/** Numbers in the order of a rank, such as a time or a priority. Those of equal rank are in their own order. */
import { SortedMap } from '@quorate/consensus';

export class RankedSet {
  /** A rank with one number has no map of its own, which would cost far more than the number. */
  readonly #ranks = new SortedMap<number, number | SortedMap<number, true>>();

  /** Infinite if the set is empty. */
  get firstRank(): number {
    return this.#ranks.first()?.[0] ?? Number.POSITIVE_INFINITY;
  }

  get first(): number | undefined {
    const tied = this.#ranks.first()?.[1];
    return typeof tied === 'object' ? tied.first()?.[0] : tied;
  }

  add(rank: number, number: number): void {
    const tied = this.#ranks.get(rank);
    if (tied === undefined) this.#ranks.set(rank, number);
    else if (typeof tied === 'object') tied.set(number, true);
    else this.#ranks.set(rank, new SortedMap<number, true>().set(tied, true).set(number, true));
  }

  delete(rank: number, number: number): void {
    const tied = this.#ranks.get(rank);
    if (typeof tied === 'object') tied.delete(number);
    if (typeof tied === 'object' ? tied.size === 0 : tied === number) this.#ranks.delete(rank);
  }
}
