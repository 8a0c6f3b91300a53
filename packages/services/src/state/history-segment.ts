/** Consecutive changes of a history, in columns: an object for each would keep the garbage collector busy. */
import { SortedMap } from '@quorate/consensus';
import type { ChangeRow } from '../format/message.ts';
import type { StoredValue } from '../format/value.ts';
import { ValueColumn } from './value-column.ts';

const changesMax = 1_024;
const bytesMax = 2 ** 20;
/** Sorting the keys costs about as much as this many scans. */
const scansBeforeSorting = 16;

export class HistorySegment {
  /** The position before its first change. */
  readonly #base: number;
  readonly #keys = new Array<string>(changesMax).fill('');
  readonly #revisions = new Float64Array(changesMax);
  readonly #values = new ValueColumn(changesMax);
  readonly #sizes = new Int32Array(changesMax);
  #count = 0;
  #bytes = 0;
  #scans = 0;
  /** Made only where many watchers look, so that each need not scan the changes of all the others. */
  #sortedKeys: SortedMap<string, null> | undefined;

  constructor(base: number) {
    this.#base = base;
  }

  /** The position of its last change. */
  get end(): number {
    return this.#base + this.#count;
  }

  get isFull(): boolean {
    return this.#count === changesMax || this.#bytes >= bytesMax;
  }

  push(key: string, revision: number, value: StoredValue | undefined, bytes: number): void {
    const at = this.#count++;
    this.#keys[at] = key;
    this.#revisions[at] = revision;
    this.#values.push(value);
    this.#sizes[at] = bytes;
    this.#bytes += bytes;
  }

  keyAt(position: number): string {
    return this.#keys[position - this.#base - 1] as string;
  }

  keysAfter(position: number): string[] {
    return this.#keys.slice(Math.max(0, position - this.#base), this.#count);
  }

  bytesAt(position: number): number {
    return this.#sizes[position - this.#base - 1] as number;
  }

  /** The changes under the prefix with positions in (`after`, `through`]. */
  rowsBetween(after: number, through: number, prefix: string): ChangeRow[] {
    const rows: ChangeRow[] = [];
    if (!this.#mayHave(prefix)) return rows;
    const count = Math.min(through - this.#base, this.#count);
    for (let at = Math.max(0, after - this.#base); at < count; at++) {
      const key = this.#keys[at] as string;
      if (!key.startsWith(prefix)) continue;
      const position = this.#base + at + 1;
      const revision = this.#revisions[at] as number;
      const value = this.#values.at(at);
      rows.push(value === undefined ? [position, key, revision] : [position, key, revision, value]);
    }
    return rows;
  }

  #mayHave(prefix: string): boolean {
    if (!this.isFull) return true;
    this.#scans += 1;
    if (this.#scans <= scansBeforeSorting) return true;
    this.#sortedKeys ??= this.#keys.reduce(
      (sorted, key) => sorted.set(key, null),
      new SortedMap<string, null>(),
    );
    const [next] = this.#sortedKeys.range(prefix);
    return next?.[0].startsWith(prefix) === true;
  }
}
