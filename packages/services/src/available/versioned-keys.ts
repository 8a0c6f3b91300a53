/**
 * The data of one node: the state of each key, and the dots of the tombstones that were dropped.
 *
 * A dropped tombstone leaves its dots in the table `dropped`, where the ranges of neighbouring dots merge. A value with
 * such a dot is never accepted or read again, however late it arrives. That table only states facts and is replicated
 * like the keys, so the moment at which a tombstone is dropped does not matter for safety.
 */
import { HashTree } from './hash-tree.ts';
import { type KeyState, merge } from './key-state.ts';
import { type DotRange, includes, union, type VersionVector, without } from './version-vector.ts';

/** In the order in which they are pulled: a tombstone that is dropped during a pull moves from the first to the second. */
export const tables = ['keys', 'dropped'] as const;

export type Table = (typeof tables)[number];

export class VersionedKeys {
  /** The keys of `dropped` are the names of writers, and its states have only `seen`. */
  readonly #trees = { keys: new HashTree(), dropped: new HashTree() };
  /** The value of `changes` when each tombstone was last merged, in ascending order. */
  readonly #tombstones = new Map<string, number>();
  #changes = 0;

  /** Grows whenever a tombstone is merged. */
  get changes(): number {
    return this.#changes;
  }

  tree(table: Table): Omit<HashTree, 'stateOf' | 'set' | 'delete'> {
    return this.#trees[table];
  }

  stateOf(table: Table, key: string): KeyState {
    const state = this.#trees[table].stateOf(key);
    const live = this.#withoutDropped(state);
    // Dots may have been dropped since: those of a value that arrived late, or those that kept a tombstone here.
    const isKept =
      table === 'keys' && state[2].length > 0 && state[1].length === 0 && !this.#tombstones.has(key);
    if (live !== state || isKept) this.#set(key, live);
    return live;
  }

  merge(table: Table, key: string, other: KeyState): void {
    const tree = this.#trees[table];
    const former = tree.stateOf(key);
    const state = this.#withoutDropped(merge(former, other));
    const [seen, siblings] = state;
    // Otherwise nodes would keep returning dropped tombstones to each other.
    if (former[0].length === 0 && siblings.length === 0 && this.#areDropped(seen)) return;
    if (table === 'keys') this.#set(key, state);
    else tree.set(key, state);
  }

  /**
   * Drops the tombstones that have not been merged since `changes` had this value.
   * @param release called for each dropped key; returns dots that will never be used
   * @returns false if it has stopped at `countMax`
   */
  dropTombstones(changes: number, countMax: number, release: (key: string) => VersionVector): boolean {
    const byWriter = new Map<string, DotRange[]>();
    let count = 0;
    for (const [key, changedAt] of this.#tombstones) {
      if (changedAt > changes || count === countMax) break;
      count++;
      this.#tombstones.delete(key);
      const [seen, , unconfirmed] = this.#trees.keys.stateOf(key);
      // Dropping a forged dot would delete the value of another key. The put itself confirms its dot when it arrives.
      if (!this.#areDropped(unconfirmed)) continue;
      this.#trees.keys.delete(key);
      for (const range of [...seen, ...release(key)]) {
        const ranges = byWriter.get(range[0]) ?? [];
        byWriter.set(range[0], ranges);
        ranges.push(range);
      }
    }
    for (const [writer, ranges] of byWriter) this.merge('dropped', writer, [union(ranges, []), [], []]);
    return count < countMax;
  }

  #set(key: string, state: KeyState): void {
    this.#trees.keys.set(key, state);
    this.#tombstones.delete(key);
    if (state[1].length === 0) this.#tombstones.set(key, ++this.#changes);
  }

  /** Returns the same state if none of its values is dropped. */
  #withoutDropped(state: KeyState): KeyState {
    const [seen, siblings, unconfirmed] = state;
    const live = siblings.filter(([dot]) => !includes(this.#droppedOf(dot[0]), dot));
    return live.length === siblings.length ? state : [seen, live, unconfirmed];
  }

  #areDropped(dots: VersionVector): boolean {
    return dots.every((range) => without([range], this.#droppedOf(range[0])).length === 0);
  }

  #droppedOf(writer: string): VersionVector {
    return this.#trees.dropped.stateOf(writer)[0];
  }
}
