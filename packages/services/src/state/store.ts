/** Entries in the order of their keys, as replicated state, and which of them go with a lease. */
import { SortedMap } from '@quorate/consensus';
import type { Page, Write } from '../message.ts';
import { ownCopyOf, type StoredValue, sizeOf } from '../value.ts';
import { boundsOf } from './key-range.ts';
import type { MachineContext } from './machine-context.ts';

export interface StoredEntry {
  readonly revision: number;
  readonly value: StoredValue;
  /** 0 for none. */
  readonly lease: number;
}

interface RecentEntry extends StoredEntry {
  /** All changes of the entry share this string, so that the history keeps no copy for each. */
  readonly key: string;
  revision: number;
  value: StoredValue;
}

export type StoreRow = readonly [key: string, revision: number, value: StoredValue, lease: number];

/** Is notified of every change. */
export interface ChangeRecorder {
  /** @param value undefined for a deletion */
  record(key: string, revision: number, value: StoredValue | undefined, isNew: boolean): void;
}

const recentMax = 16_384;
const pageEntriesMax = 1_000;
const pageBytesMax = 4 * 2 ** 20;

export class Store {
  readonly #context: MachineContext;
  readonly #recorder: ChangeRecorder;
  readonly #entries = new SortedMap<string, StoredEntry>();
  readonly #keysByLease = new Map<number, Set<string>>();
  /**
   * Entries that were overwritten lately, and that no snapshot reads. Their next write changes them in place, which saves it
   * and all reads the search in the tree. It is bounded, because a large `Map` holds the thread while it grows.
   */
  readonly #recent = new Map<string, RecentEntry>();

  constructor(context: MachineContext, recorder: ChangeRecorder) {
    this.#context = context;
    this.#recorder = recorder;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(key: string): StoredEntry | undefined {
    return this.#recent.get(key) ?? this.#entries.get(key);
  }

  /** 0 for a key that does not exist. */
  revisionOf(key: string): number {
    return this.get(key)?.revision ?? 0;
  }

  /** @returns the revision of the write */
  put(key: string, value: StoredValue, lease = 0, revision = this.#context.nextRevision()): number {
    const kept = ownCopyOf(value);
    const recent = this.#recent.get(key);
    if (recent !== undefined && recent.lease === lease) {
      recent.revision = revision;
      recent.value = kept;
      this.#recorder.record(recent.key, revision, kept, false);
      return revision;
    }
    const entry = { key, revision, value: kept, lease };
    const isNew = this.#set(key, entry) === undefined;
    if (this.#recent.size === recentMax) this.#recent.clear();
    if (!isNew) this.#recent.set(key, entry);
    this.#recorder.record(key, revision, kept, isNew);
    return revision;
  }

  /** @returns whether there was one */
  delete(key: string, revision?: number): boolean {
    const entry = this.#entries.get(key);
    if (entry === undefined) return false;
    this.#entries.delete(key);
    this.#recent.delete(key);
    this.#keysByLease.get(entry.lease)?.delete(key);
    this.#recorder.record(key, revision ?? this.#context.nextRevision(), undefined, false);
    return true;
  }

  /** All get one revision, which is returned. */
  writeAll(writes: readonly Write[]): number {
    const revision = this.#context.nextRevision();
    for (const write of writes) {
      if (write[1] === undefined) this.delete(write[0], revision);
      else this.put(write[0], write[1], write[2], revision);
    }
    return revision;
  }

  /** Sorted, because a replica that has restored a snapshot has them in another order. */
  keysOf(lease: number): string[] {
    return [...(this.#keysByLease.get(lease) ?? [])].sort();
  }

  /** Deletes the keys of a lease, except those that have to stay. @returns whether none is left */
  leaseEnded(lease: number, stays: (key: string) => boolean = () => false): boolean {
    for (const key of this.keysOf(lease)) if (!stays(key)) this.delete(key);
    if (this.#keysByLease.get(lease)?.size === 0) this.#keysByLease.delete(lease);
    return !this.#keysByLease.has(lease);
  }

  /** The entries with the prefix whose keys follow `after`. */
  under(prefix: string, after: string | null): Iterable<readonly [string, StoredEntry]> {
    return this.#entries.range(...boundsOf(prefix, after));
  }

  page<Row>(
    prefix: string,
    after: string | null,
    rowOf: (key: string, entry: StoredEntry) => Row,
    divisor = 1,
  ): Page<Row> {
    const [entriesMax, bytesMax] = [Math.ceil(pageEntriesMax / divisor), pageBytesMax / divisor];
    const pairs: (readonly [string, StoredEntry])[] = [];
    for (const pair of this.under(prefix, after)) if (pairs.push(pair) > entriesMax) break;
    // A short loop of its own: in a large store the processor then fetches many entries from memory at once.
    let count = 0;
    for (let bytes = 0; count < Math.min(pairs.length, entriesMax) && bytes < bytesMax; count++) {
      const pair = pairs[count] as readonly [string, StoredEntry];
      bytes += pair[0].length + sizeOf(pair[1].value);
    }
    const rows = pairs.slice(0, count).map(([key, entry]) => rowOf(key, entry));
    return { rows, hasMore: count < pairs.length, revision: this.#context.revision };
  }

  /** As of this call. */
  rows(): Iterable<StoreRow> {
    this.#recent.clear();
    return rowsOf(this.#entries.range());
  }

  add([key, revision, value, lease]: StoreRow): void {
    this.#set(key, { revision, value: ownCopyOf(value), lease });
  }

  #set(key: string, entry: StoredEntry): StoredEntry | undefined {
    const { lease } = entry;
    const previous = this.#entries.exchange(key, entry);
    if (previous !== undefined && previous.lease !== 0) this.#keysByLease.get(previous.lease)?.delete(key);
    if (lease !== 0)
      this.#keysByLease.set(lease, (this.#keysByLease.get(lease) ?? new Set<string>()).add(key));
    return previous;
  }
}

function* rowsOf(entries: Iterable<readonly [string, StoredEntry]>): Generator<StoreRow> {
  for (const [key, { revision, value, lease }] of entries) yield [key, revision, value, lease];
}
