/** One collection as a handler sees it. Its changes stay in a layer of their own, so a turn that fails leaves nothing to undo. */
import { checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { isRecord } from '@quorate/core/internal';
import { checkWhole, invalid } from '../../format/limits.ts';
import type { Collection } from '../collection.ts';
import { packState, unpackState } from '../packed-state.ts';
import {
  type Bytes,
  boundsIn,
  boundsOf,
  type CollectionKey,
  decodeKey,
  encodeKey,
  keyAfter,
} from '../replicated/pages/collection-keys.ts';
import { bytesOfRow } from '../turn-size.ts';
import { type Entry, type Layer, type LayeredRows, newLayer, type Row, type Written } from '../writes.ts';
import { Gaps } from './gaps.ts';

/** What turns have found out about a collection, which saves later ones their questions. */
export interface Findings {
  readonly size: number | undefined;
  /** A turn changes them in place, so they are lost if it fails. */
  gaps: Gaps | undefined;
}

/** What one `prune` deletes at most. The bytes bound its reads, and the pages that the replicas free in one step. */
const [prunedRowsMax, prunedBytesMax] = [1_000, 4 * 2 ** 20];
/** `while (lines.prune(…))` would never end at the turn's limit, so it gets the error of that limit after so many calls. */
const stalledPrunesMax = 1_000;

export interface CollectionHost {
  /** Set once `prune` has returned true. */
  hasMoreToPrune: boolean;
  /** The collection before this turn. */
  open(name: string): readonly [rows: LayeredRows, findings: Findings | undefined];
  /** @throws CodedError ERR_OPTION_INVALID after the turn; ERR_UPGRADE_PENDING */
  requireUsable(name: string): void;
  /** @throws CodedError ERR_OPTION_INVALID if the turn would change too much */
  reserve(rows: number, bytes: number): void;
  hasRoomToPrune(bytes: number): boolean;
}

export class TurnCollection implements Collection {
  readonly #name: string;
  readonly #host: CollectionHost;
  #layer = newLayer(false);
  #rows: LayeredRows;
  /** Undefined until a handler reads it, so that `set` need not ask the node whether its key is new. */
  #size: number | undefined;
  #gaps: Gaps | undefined;
  #sets = 0;
  #stalledPrunes = 0;

  constructor(name: string, host: CollectionHost) {
    const [rows, findings] = host.open(name);
    this.#name = name;
    this.#host = host;
    this.#rows = rows.under(this.#layer);
    this.#size = findings?.size;
    this.#gaps = findings?.gaps;
    if (findings !== undefined) findings.gaps = undefined;
  }

  /** These two are static, so that a handler does not see them. */
  static findingsOf(collection: TurnCollection): Findings {
    return { size: collection.#size, gaps: collection.#gaps };
  }

  static writtenTo(collection: TurnCollection): Written {
    const { isCleared, rows } = collection.#layer;
    return isCleared || rows.size > 0 ? [[collection.#name, isCleared, [...rows]]] : [];
  }

  get size(): number {
    this.#host.requireUsable(this.#name);
    this.#size ??= this.#rows.sizeWith(new Map());
    return this.#size;
  }

  has(key: CollectionKey): boolean {
    return this.#rows.has(this.#keyOf(key));
  }

  get(key: CollectionKey): unknown {
    const value = this.#rows.get(this.#keyOf(key));
    return value === undefined ? undefined : unpackState(value);
  }

  set(key: CollectionKey, value: unknown): void {
    const bytes = this.#keyOf(key);
    const row = [bytes, packState(value, true, 'value')] as const;
    this.#write(row, this.#size === undefined || this.#rows.has(bytes) ? 0 : 1);
    this.#sets += 1;
    this.#gaps?.noteSet(bytes);
  }

  delete(key: CollectionKey): boolean {
    const bytes = this.#keyOf(key);
    if (!this.#rows.has(bytes)) return false;
    this.#write([bytes, null], -1);
    this.#gaps?.noteDeleted(bytes);
    return true;
  }

  prune(options: unknown): boolean {
    this.#host.requireUsable(this.#name);
    const { keep, before } = checkedPruneOptions(options);
    const excess = keep === undefined ? Number.POSITIVE_INFINITY : this.size - keep;
    if (excess <= 0) return false;
    let [count, bytes, end, hasMore] = [0, 0, '', false];
    for (const [key, value] of this.#entries(boundsOf(undefined, before), false)) {
      hasMore = count === prunedRowsMax || bytes >= prunedBytesMax || this.#stallsAt(key);
      if (hasMore) break;
      this.#write([key, null], -1);
      bytes += key.length + value.length;
      end = keyAfter(key);
      if (++count === excess) break;
    }
    this.#gaps?.add('', end);
    this.#host.hasMoreToPrune ||= hasMore;
    return hasMore;
  }

  #stallsAt(key: Bytes): boolean {
    if (this.#layer.rows.has(key) || this.#host.hasRoomToPrune(bytesOfRow([key, null]))) return false;
    return ++this.#stalledPrunes <= stalledPrunesMax;
  }

  clear(): void {
    this.#host.requireUsable(this.#name);
    this.#host.reserve(-this.#layer.rows.size, -bytesOfLayer(this.#layer));
    this.#layer = newLayer(true);
    this.#rows = this.#rows.under(this.#layer);
    this.#size = 0;
  }

  range(from?: unknown, to?: unknown): IterableIterator<[CollectionKey, unknown]> {
    this.#host.requireUsable(this.#name);
    return this.#decoded(this.#entries(boundsOfRange(from, to), false));
  }

  reverseRange(from?: unknown, to?: unknown): IterableIterator<[CollectionKey, unknown]> {
    this.#host.requireUsable(this.#name);
    return this.#decoded(this.#entries(boundsOfRange(from, to), true));
  }

  #entries(bounds: [Bytes, Bytes], isReverse: boolean): Generator<Entry, undefined> {
    this.#gaps ??= new Gaps();
    const [gaps, sets] = [this.#gaps, this.#sets];
    const [low, high] = gaps.narrowed(...bounds, isReverse);
    return reportingFirst(this.#rows.range(low, high, isReverse), (first) => {
      // The range does not show what was set after its creation.
      if (this.#sets !== sets) return;
      if (isReverse) gaps.add(first === undefined ? low : keyAfter(first), high);
      else gaps.add(low, first ?? high);
    });
  }

  *#decoded(entries: Iterator<Entry, undefined>): Generator<[CollectionKey, unknown]> {
    for (;;) {
      // An iterator that a handler has kept must not ask the node in the name of another request.
      this.#host.requireUsable(this.#name);
      const { value: entry } = entries.next();
      if (entry === undefined) return;
      yield [decodeKey(entry[0]), unpackState(entry[1])];
    }
  }

  #keyOf(key: CollectionKey): Bytes {
    this.#host.requireUsable(this.#name);
    return encodeKey(key, this.#name);
  }

  #write(row: Row, growth: number): void {
    const { rows } = this.#layer;
    const former = rows.get(row[0]);
    if (former === undefined) this.#host.reserve(1, bytesOfRow(row));
    else this.#host.reserve(0, bytesOfRow(row) - bytesOfRow([row[0], former]));
    rows.set(row[0], row[1]);
    if (this.#size !== undefined) this.#size += growth;
  }
}

function* reportingFirst(
  entries: Generator<Entry, undefined>,
  report: (key: Bytes | undefined) => void,
): Generator<Entry, undefined> {
  const { value: first } = entries.next();
  report(first?.[0]);
  if (first === undefined) return;
  yield first;
  yield* entries;
}

const rangeOptionNames = ['prefix', 'from', 'to'];

/** A missing prefix must not select the entries of everybody. */
function boundsOfRange(first: unknown, second: unknown): [Bytes, Bytes] {
  if (!isRecord(first)) return boundsOf(first, second);
  if (first['prefix'] === undefined || second !== undefined)
    throw invalid(
      'key',
      first,
      'a number, a string or an array of these, or { prefix, from, to } as the only argument',
    );
  checkOptionNames(first, rangeOptionNames);
  return boundsIn(first);
}

/** A missing bound must not be taken for an open end, which would delete everything. */
function checkedPruneOptions(options: unknown): { keep: number | undefined; before: unknown } {
  const { keep, before, ...others } = Object(options) as Record<string, unknown>;
  if ((keep === undefined) === (before === undefined) || Object.keys(others).length > 0)
    throw invalid('options', options, '{ keep: count } or { before: key }', 'prune takes exactly one option');
  if (keep === undefined) return { keep, before };
  return { keep: checkWhole('keep', keep, 0), before };
}

function bytesOfLayer({ rows }: Layer): number {
  return [...rows].reduce((sum, row) => sum + bytesOfRow(row), 0);
}
