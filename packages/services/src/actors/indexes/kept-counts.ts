/**
 * The counts of ranges, which follow the entries that come and go, so that a live query does not count after each write.
 * They only save work, and are neither stored nor replicated.
 */
import type { IndexRange } from '@quorate/cluster/store/format/row-indexes';
import type { Bytes } from '../replicated/pages/bytes.ts';
import { commonPrefixOf } from './index-keys.ts';

export type CountedRange = Pick<IndexRange, 'identity' | 'whole' | 'countMax'>;

interface Count {
  /** Both bounds begin with the identity of the index. */
  readonly from: Bytes;
  readonly to: Bytes;
  readonly prefix: Bytes;
  value: number;
  /** Otherwise the range has at least so many entries. */
  isExact: boolean;
  /** Whether a query has asked for it since the last sweep. */
  isUsed: boolean;
}

/** A waiting query asks again more often: every 10 s in the log, and every 50 s on rows. */
const sweepEveryMs = 60_000;
/** So many counts are kept without a live query, for the further pages of their ranges. */
const recentMax = 16;
/** As many as there can be waiting queries. */
const countsMax = 100_000;

/** How far to count. The surplus lets a count that is at its limit outlast removals. */
export function countLimitOf({ countMax }: CountedRange): number {
  return countMax + Math.ceil(countMax / 16);
}

export class KeptCounts {
  readonly #byName = new Map<string, Count>();
  /** By the length of their prefix and by that, so that an entry meets only the counts whose queries it wakes. */
  readonly #byPrefix = new Map<number, Map<Bytes, Set<Count>>>();
  /** Those for which no live query has asked, the oldest first. */
  readonly #recent = new Set<Count>();
  #sweptAtMs = 0;

  /** @returns undefined if the range has to be counted */
  get(range: CountedRange, isLive: boolean): number | undefined {
    const count = this.#byName.get(nameOf(boundsOf(range)));
    if (count === undefined) return undefined;
    this.#use(count, isLive);
    return count.isExact || count.value >= range.countMax ? Math.min(count.value, range.countMax) : undefined;
  }

  /** @param value the number of entries, counted up to `countLimitOf(range)` */
  set(range: CountedRange, value: number, isLive: boolean): void {
    const count = this.#byName.get(nameOf(boundsOf(range))) ?? this.#add(range);
    count.value = value;
    count.isExact = value < countLimitOf(range);
    this.#use(count, isLive);
    for (const oldest of this.#recent) {
      if (this.#recent.size <= recentMax) break;
      this.#delete(oldest);
    }
  }

  /** An entry has come or gone. @param entry the identity of its index, followed by its key */
  follow(entry: Bytes, growth: number): void {
    for (const [length, byPrefix] of this.#byPrefix)
      for (const count of byPrefix.get(entry.slice(0, length)) ?? [])
        if (entry >= count.from && entry < count.to) count.value += growth;
  }

  /** Drops the counts whose queries have ended. It does nothing if it has run within the last minute. */
  sweep(nowMs: number): void {
    if (Math.abs(nowMs - this.#sweptAtMs) < sweepEveryMs) return;
    this.#sweptAtMs = nowMs;
    for (const count of this.#byName.values())
      if (count.isUsed) count.isUsed = false;
      else this.#delete(count);
  }

  clear(): void {
    for (const kept of [this.#byName, this.#byPrefix, this.#recent]) kept.clear();
  }

  #use(count: Count, isLive: boolean): void {
    count.isUsed = true;
    if (isLive && this.#byName.size <= countsMax) this.#recent.delete(count);
  }

  #add(range: CountedRange): Count {
    const prefix = range.identity + commonPrefixOf(range.whole);
    const count = { ...boundsOf(range), prefix, value: 0, isExact: false, isUsed: true };
    const byPrefix = this.#byPrefix.get(prefix.length) ?? new Map<Bytes, Set<Count>>();
    this.#byPrefix.set(prefix.length, byPrefix.set(prefix, (byPrefix.get(prefix) ?? new Set()).add(count)));
    this.#byName.set(nameOf(count), count);
    this.#recent.add(count);
    return count;
  }

  #delete(count: Count): void {
    const { prefix } = count;
    const byPrefix = this.#byPrefix.get(prefix.length);
    const counts = byPrefix?.get(prefix);
    counts?.delete(count);
    if (counts?.size === 0) byPrefix?.delete(prefix);
    if (byPrefix?.size === 0) this.#byPrefix.delete(prefix.length);
    this.#byName.delete(nameOf(count));
    this.#recent.delete(count);
  }
}

function boundsOf({ identity, whole }: CountedRange): Pick<Count, 'from' | 'to'> {
  return { from: identity + whole[0], to: identity + whole[1] };
}

function nameOf({ from, to }: Pick<Count, 'from' | 'to'>): string {
  return `${from.length} ${from}${to}`;
}
