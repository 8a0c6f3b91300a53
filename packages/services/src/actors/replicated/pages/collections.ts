/** The rows of all collections. Each has a number that is never reused, so dropping one only notes it as garbage. */
import type { Actor } from '../../actor.ts';
import { type PackedState, stateFromBytes } from '../../packed-state.ts';
import type { CollectionChanges } from '../effects.ts';
import { beyond, u64 } from './bytes.ts';
import type { Bytes } from './collection-keys.ts';
import { area } from './rows.ts';
import type { TreeShelves } from './shelves.ts';
import type { Tree } from './tree.ts';

export type RowPage = [rows: [key: Bytes, value: PackedState][], mayHaveMore: boolean];

/** One collection, until the next entry is applied. A read of a damaged page stops the replica, and throws. */
export interface StoredRows {
  readonly size: number;
  has(key: Bytes): boolean;
  get(key: Bytes): PackedState | undefined;
  /** The first rows with `from <= key < to`. It ends at `limit` rows, or once it has reached `bytesMax`. */
  page(from: Bytes, to: Bytes, isReverse: boolean, limit: number, bytesMax: number): RowPage;
}

export const noRows: StoredRows = {
  size: 0,
  has: () => false,
  get: () => undefined,
  page: () => [[], false],
};

/** What one wake deletes at most. */
const sweepBytes = 256 * 1_024;
/** A row counts for this much more than its key and value. */
export const rowBytes = 64;

export class Collections {
  readonly #tree: Tree;
  readonly #counts: { last: number; dropped: number };

  constructor(shelves: TreeShelves) {
    this.#tree = shelves.tree;
    this.#counts = shelves.tally('collections', { last: 0, dropped: 0 });
  }

  get hasGarbage(): boolean {
    return this.#counts.dropped > 0;
  }

  rowsOf(actor: Actor | undefined, name: string): StoredRows {
    const found = actor?.owned?.find((one) => one[0] === name);
    return found === undefined ? noRows : new Rows(this.#tree, prefixOf(found[1]), found[2]);
  }

  /** @returns what the actor owns afterwards, as a new list */
  change(before: Actor['owned'] = [], [dropsAll, changes]: CollectionChanges): Actor['owned'] {
    if (dropsAll) this.dropAll(before);
    let owned = dropsAll ? [] : [...before];
    for (const [name, isCleared, rows] of changes) {
      const former = owned.find((one) => one[0] === name);
      if (isCleared && former !== undefined) this.dropAll([former]);
      const kept = isCleared ? undefined : former;
      const number = kept?.[1] ?? ++this.#counts.last;
      const prefix = prefixOf(number);
      let size = kept?.[2] ?? 0;
      for (const { 0: key, 1: value } of rows) {
        const place = prefix + stateFromBytes(key);
        if (value === null) size -= Number(this.#tree.delete(place));
        else size += Number(this.#tree.set(place, stateFromBytes(value)));
      }
      owned = owned.filter((one) => one !== former);
      if (size > 0) owned.push([name, number, size]);
    }
    return owned;
  }

  dropAll(owned: Actor['owned'] = []): void {
    for (const [, number] of owned) this.#tree.set(area.garbage + prefixOf(number), '');
    this.#counts.dropped += owned.length;
  }

  /** Deletes some rows of dropped collections, so that their pages are used again. */
  sweep(): void {
    if (!this.hasGarbage) return;
    const tree = this.#tree;
    let bytes = 0;
    for (const [note] of tree.range(area.garbage, area.garbage + beyond)) {
      const prefix = note.slice(1);
      for (const [key, value] of tree.range(prefix, prefix + beyond)) {
        if (bytes >= sweepBytes) return;
        tree.delete(key);
        bytes += rowBytes + key.length + value.length;
      }
      tree.delete(note);
      this.#counts.dropped -= 1;
    }
  }
}

class Rows implements StoredRows {
  readonly size: number;
  readonly #tree: Tree;
  readonly #prefix: Bytes;

  constructor(tree: Tree, prefix: Bytes, size: number) {
    this.#tree = tree;
    this.#prefix = prefix;
    this.size = size;
  }

  get(key: Bytes): PackedState | undefined {
    return this.#tree.get(this.#prefix + key) as PackedState | undefined;
  }

  has(key: Bytes): boolean {
    return this.#tree.has(this.#prefix + key);
  }

  page(from: Bytes, to: Bytes, isReverse: boolean, limit: number, bytesMax: number): RowPage {
    const prefix = this.#prefix;
    const rows: RowPage[0] = [];
    let bytes = 0;
    for (const { 0: key, 1: value } of this.#tree.range(prefix + from, prefix + to, isReverse)) {
      if (rows.length >= limit) return [rows, true];
      rows.push([key.slice(prefix.length), value as PackedState]);
      bytes += rowBytes + key.length + value.length;
      if (bytes >= bytesMax) return [rows, true];
    }
    return [rows, false];
  }
}

function prefixOf(number: number): Bytes {
  return area.collection + u64(number);
}
