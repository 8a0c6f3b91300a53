/**
 * Changes to collections that are not applied yet, and how they hide what lies beneath. A handler reads through its own
 * writes and its entry's in its thread, and through those in flight on the node.
 */
import { SortedMap } from '@quorate/consensus';
import { type PackedState, stateToBytes } from './packed-state.ts';
import type { CollectionChanges } from './replicated/effects.ts';
import { type Bytes, keyAfter } from './replicated/pages/collection-keys.ts';

/** A null value deletes the key. */
export type Row = readonly [key: Bytes, value: PackedState | null];
export type Entry = readonly [key: Bytes, value: PackedState];
export type Page = readonly [entries: readonly Entry[], mayHaveMore: boolean];
/** For each changed key, whether it has a value. */
export type Presence = Map<Bytes, boolean>;

/** What one turn has done to the collections of its actor. */
export type Written = readonly (readonly [name: string, isCleared: boolean, rows: readonly Row[]])[];

/** One collection beneath some layers. */
export interface Rows {
  has(key: Bytes): boolean;
  get(key: Bytes): PackedState | undefined;
  /** At most `limit` entries with `from <= key < to`, and at least one if there is any. */
  page(from: Bytes, to: Bytes, isReverse: boolean, limit: number): Page;
  /** The size after these changes. It is one question, because some of them may be applied at any moment. */
  sizeWith(changes: Presence): number;
}

export interface Layer {
  /** Whether it hides everything beneath. */
  readonly isCleared: boolean;
  readonly rows: SortedMap<Bytes, PackedState | null>;
}

/** Most ranges end after a few entries, so the pages begin small. */
const [firstPageRows, pageRowsMax] = [16, 1_024];
export const pageBytesMax = 256 * 1_024;

/** What a series of turns does to the collections of one actor. */
export class Writes {
  /** That of their entry. */
  readonly tag: number;
  /** Whether the actor was absent before these turns. */
  readonly dropsAll: boolean;
  readonly layers = new Map<string, Layer>();

  constructor(tag: number, dropsAll: boolean) {
    this.tag = tag;
    this.dropsAll = dropsAll;
  }

  add(written: Written): void {
    for (const [name, isCleared, rows] of written) {
      const layer = (isCleared ? undefined : this.layers.get(name)) ?? newLayer(isCleared);
      this.layers.set(name, layer);
      for (const [key, value] of rows) layer.rows.set(key, value);
    }
  }

  logged(): CollectionChanges {
    const rowOf = ([key, value]: Row) =>
      [stateToBytes(key as PackedState), value === null ? null : stateToBytes(value)] as const;
    return [
      this.dropsAll,
      Array.from(this.layers, ([name, { isCleared, rows }]) => [name, isCleared, Array.from(rows, rowOf)]),
    ];
  }
}

export function newLayer(isCleared: boolean): Layer {
  return { isCleared, rows: new SortedMap() };
}

export function setsRows(written: Written): boolean {
  return written.some(([, , rows]) => rows.some(([, value]) => value !== null));
}

/** One collection as some layers show it. It stays the same when the oldest layers are applied to what lies beneath. */
export class LayeredRows {
  /** Newest first. */
  readonly #layers: readonly Layer[];
  readonly #beneath: Rows | undefined;

  /** @param writes newest first */
  static of(name: string, writes: readonly Writes[], beneath: Rows): LayeredRows {
    const layers: Layer[] = [];
    for (const one of writes) {
      const layer = one.layers.get(name);
      if (layer !== undefined) layers.push(layer);
      if (one.dropsAll || layer?.isCleared) return new LayeredRows(layers, undefined);
    }
    return new LayeredRows(layers, beneath);
  }

  private constructor(layers: readonly Layer[], beneath: Rows | undefined) {
    this.#layers = layers;
    this.#beneath = beneath;
  }

  under(layer: Layer): LayeredRows {
    return layer.isCleared
      ? new LayeredRows([layer], undefined)
      : new LayeredRows([layer, ...this.#layers], this.#beneath);
  }

  has(key: Bytes): boolean {
    const value = this.#pending(key);
    return value === undefined ? this.#beneath?.has(key) === true : value !== null;
  }

  get(key: Bytes): PackedState | undefined {
    const value = this.#pending(key);
    return value === undefined ? this.#beneath?.get(key) : (value ?? undefined);
  }

  /** @param changes are newer than all layers. The keys of the layers are added to them. */
  sizeWith(changes: Presence): number {
    for (const { rows } of this.#layers)
      for (const [key, value] of rows) if (!changes.has(key)) changes.set(key, value !== null);
    return this.#beneath?.sizeWith(changes) ?? [...changes.values()].filter(Boolean).length;
  }

  /** The entries with `from <= key < to`, as of this call. */
  range(from: Bytes, to: Bytes, isReverse: boolean): Generator<Entry, undefined> {
    const sources: Iterator<Row, undefined>[] = this.#layers.map(({ rows }) =>
      isReverse ? rows.reverseRange(from, to) : rows.range(from, to),
    );
    if (this.#beneath !== undefined) sources.push(paged(this.#beneath, from, to, isReverse));
    return merged(sources, isReverse);
  }

  #pending(key: Bytes): Row[1] | undefined {
    for (const { rows } of this.#layers) {
      const value = rows.get(key);
      if (value !== undefined) return value;
    }
    return undefined;
  }
}

/** The part of a range that remains after a page which ended with `last`. */
export function restAfter(last: Bytes, from: Bytes, to: Bytes, isReverse: boolean): [from: Bytes, to: Bytes] {
  return isReverse ? [from, last] : [keyAfter(last), to];
}

function* paged(rows: Rows, from: Bytes, to: Bytes, isReverse: boolean): Generator<Entry, undefined> {
  let rest: [Bytes, Bytes] = [from, to];
  for (let limit = firstPageRows; ; limit = Math.min(4 * limit, pageRowsMax)) {
    const [entries, mayHaveMore] = rows.page(...rest, isReverse, limit);
    yield* entries;
    const last = entries.at(-1);
    if (!mayHaveMore || last === undefined) return;
    rest = restAfter(last[0], ...rest, isReverse);
  }
}

/** Of the rows with one key, that of the first source counts. */
function* merged(
  sources: readonly Iterator<Row, undefined>[],
  isReverse: boolean,
): Generator<Entry, undefined> {
  const heads = sources.map((source) => source.next().value);
  for (;;) {
    let next: Row | undefined;
    for (const head of heads)
      if (head && (next === undefined || (isReverse ? head[0] > next[0] : head[0] < next[0]))) next = head;
    if (next === undefined) return;
    if (next[1] !== null) yield next as Entry;
    for (const [at, source] of sources.entries())
      if (heads[at]?.[0] === next[0]) heads[at] = source.next().value;
  }
}
