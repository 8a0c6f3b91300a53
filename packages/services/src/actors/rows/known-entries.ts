/** The parts of an actor's collections that have been read from the database, all as of one tag. */

import type { RowCollections, RowSpan } from '@quorate/cluster/store/format/row-contents';
import { SortedMap } from '@quorate/consensus';
import type { PackedState } from '../packed-state.ts';
import type { StoredCollections } from '../proposer/proposer-state.ts';
import { type Bytes, beyond, textKey } from '../replicated/pages/bytes.ts';
import { keyAfter } from '../replicated/pages/collection-keys.ts';
import { noRows, type RowPage, rowBytes, type StoredRows } from '../replicated/pages/collections.ts';
import { Gaps } from '../thread/gaps.ts';
import { pageBytesMax } from '../writes.ts';

/** Beyond this, what was read is forgotten. Reading ahead stops at half of it. */
const keptBytesMax = 64 * 2 ** 20;
const spansMax = 1_024;
const smallSize = 32;

/** A read outside the known parts finds nothing and is noted, so that one fetch can bring all that an answer lacks. */
export class KnownEntries implements StoredCollections {
  tag = 0;
  #byName = new Map<Bytes, KnownRows>();
  #bytes = 0;
  #hasForgotten = false;

  rowsOf(name: string): StoredRows {
    return this.#byName.get(textKey(name)) ?? noRows;
  }

  add(spans: readonly RowSpan[], { tag, owned, pages }: RowCollections): void {
    if (tag !== this.tag || this.#bytes > keptBytesMax) {
      this.#hasForgotten = tag === this.tag;
      this.tag = tag;
      this.#bytes = 0;
      this.#byName = new Map(owned.map((one) => [one[0], new KnownRows(one)]));
    }
    for (const [at, page] of pages.entries()) {
      const span = spans[at] as RowSpan;
      this.#byName.get(span.name)?.add(span, page);
      for (const [key, value] of page[0]) this.#bytes += rowBytes + key.length + value.length;
    }
  }

  /**
   * What the reads since the last call have lacked. A handler that keeps missing is likely to go on, so the more trips it
   * has made, the larger is the collection of which the rest is read too.
   */
  takeMissing(name: string, trips: number): RowSpan[] {
    const rows = this.#byName.get(textKey(name));
    if (rows === undefined || rows.missing.length === 0) return [];
    const spans = rows.missing.splice(0).slice(0, spansMax);
    if (rows.size <= smallSize + 4 * trips ** 2 && this.#bytes < keptBytesMax / 2 && !this.#hasForgotten)
      spans.push(rows.rest(Math.min(2 ** 20, 16_384 * (trips + 1))));
    return spans;
  }
}

class KnownRows implements StoredRows {
  readonly size: number;
  readonly missing: RowSpan[] = [];
  readonly #name: Bytes;
  readonly #entries = new SortedMap<Bytes, PackedState>();
  /** The intervals that have no further entries. Those at both ends are why appending reads nothing. */
  readonly #known = new Gaps();

  constructor([name, size, low, high]: RowCollections['owned'][number]) {
    this.#name = name;
    this.size = size;
    this.#known.add('', low);
    this.#known.add(keyAfter(high), beyond);
  }

  has(key: Bytes): boolean {
    return this.get(key) !== undefined;
  }

  get(key: Bytes): PackedState | undefined {
    return this.#entries.get(key) ?? this.page(key, keyAfter(key), false, 1)[0][0]?.[1];
  }

  page(from: Bytes, to: Bytes, isReverse: boolean, limit: number): RowPage {
    if (from >= to) return [[], false];
    const [low, high] = this.#known.narrowed(from, to, isReverse);
    const isWhole = low >= high;
    const known = isReverse
      ? this.#entries.reverseRange(isWhole ? from : high, to)
      : this.#entries.range(from, isWhole ? to : low);
    const rows: RowPage[0] = [];
    for (const row of known) if (rows.push(row) === limit) return [rows, true];
    if (rows.length === 0 && !isWhole)
      this.missing.push({ name: this.#name, from: low, to: high, isReverse, limit, bytes: 2 * pageBytesMax });
    return [rows, !isWhole];
  }

  rest(bytes: number): RowSpan {
    const [from, to] = this.#known.narrowed('', beyond, false);
    return { name: this.#name, from, to, isReverse: false, limit: 4_096, bytes };
  }

  add({ from, to, isReverse }: RowSpan, [entries, isCut]: RowCollections['pages'][number]): void {
    for (const [key, value] of entries) this.#entries.set(key, value as PackedState);
    const last = isCut ? entries.at(-1)?.[0] : undefined;
    if (last === undefined) this.#known.add(from, to);
    else if (isReverse) this.#known.add(last, to);
    else this.#known.add(from, keyAfter(last));
  }
}
