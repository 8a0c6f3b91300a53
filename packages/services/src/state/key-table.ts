/** Entries in the order of their keys, as replicated state, and which of them go with a lease or expire. */

import { SortedMap } from '@quorate/consensus';
import type { EntryRow, Page, ReadRange, Write } from '../format/message.ts';
import { since } from '../format/rule-versions.ts';
import { ownCopyOf, type StoredValue, sizeOf } from '../format/value.ts';
import { type Bounds, boundsOf, boundsOfRead } from './key-range.ts';
import { ExpiringEntry, ExpiryIndex } from './keys/expiry-index.ts';
import { PackedEntry, packedBytesMax } from './keys/packed-entry.ts';
import type { MachineContext } from './machine-context.ts';

export interface StoredEntry {
  readonly revision: number;
  readonly value: StoredValue;
  /** If the value is kept in this form, each read of `value` unpacks it. */
  readonly packed?: string | undefined;
  /** 0 for none. */
  readonly lease: number;
  /** In wall time. From then on the key counts as missing, although it stays in the store until it is removed. */
  readonly expiresAtMs?: number;
}

interface RecentEntry extends StoredEntry {
  /** All changes of the entry share this string, so that the history keeps no copy for each. */
  readonly key: string;
  revision: number;
  value: StoredValue;
}

export type StoreRow = readonly [
  key: string,
  revision: number,
  value: StoredValue,
  lease: number,
  expiresAtMs?: number,
];

export interface PageOptions {
  /** The size of a whole page is divided by this. */
  readonly divisor?: number | undefined;
  readonly isReverse?: boolean;
  readonly limit?: number | null;
  /** The values do not count towards the size. */
  readonly keysOnly?: boolean;
  readonly namesLeased?: boolean | undefined;
  /** See `Page.through`. */
  readonly mayStopShort?: boolean | undefined;
}

/** Is notified of every change. */
export interface ChangeRecorder {
  /** @param value undefined for a deletion */
  record(key: string, revision: number, value: StoredValue | undefined, isNew: boolean): void;
}

const recentMax = 16_384;
const pageEntriesMax = 1_000;
export const pageBytesMax = 4 * 2 ** 20;
/** How many expired keys a page passes over at most, so that it does not hold the thread. */
const pageExpiredMax = 10_000;

export class KeyTable {
  readonly #context: MachineContext;
  readonly #recorder: ChangeRecorder;
  readonly #entries = new SortedMap<string, StoredEntry>();
  readonly #keysByLease = new Map<number, Set<string>>();
  readonly #expiries = new ExpiryIndex();
  /** Keys that have expired while a transaction had locked them. They are not in `#expiries`. */
  readonly #heldBack = new Set<string>();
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

  /** Of the keys that are not held back; infinite if none expires. */
  get earliestExpiryMs(): number {
    return this.#expiries.earliestMs;
  }

  /** Whether any key has expired and has not been removed yet. */
  get hasExpired(): boolean {
    return this.#expiries.earliestMs <= this.#context.wall.nowMs || this.#heldBack.size > 0;
  }

  /** In the order in which they were held back. */
  get heldBack(): ReadonlySet<string> {
    return this.#heldBack;
  }

  /** Undefined also for a key that has expired. */
  get(key: string): StoredEntry | undefined {
    const entry = this.#recent.get(key) ?? this.#entries.get(key);
    return entry === undefined || this.isVisible(entry) ? entry : undefined;
  }

  /**
   * For restoring the rows of other tables: the store's own instances of an equal key and value. A running state shares
   * them with those tables, and a restored one has to do the same, or it would need a larger heap.
   */
  shared(key: string, value?: StoredValue): readonly [key: string, value: StoredValue | undefined] {
    const [found] = this.#entries.range(key);
    if (found?.[0] !== key) return [key, ownCopyOf(value)];
    if (found[1].packed !== undefined) return [found[0], ownCopyOf(value)];
    const stored = found[1].value;
    const isEqual =
      stored instanceof Uint8Array && value instanceof Uint8Array
        ? Buffer.compare(stored, value) === 0
        : Object.is(stored, value);
    return [found[0], isEqual ? stored : ownCopyOf(value)];
  }

  /** Whether an entry has not expired. A query that asks this is valid only until the entry does. */
  isVisible({ expiresAtMs }: StoredEntry): boolean {
    if (expiresAtMs === undefined) return true;
    const { wall } = this.#context;
    if (expiresAtMs <= wall.nowMs) return false;
    wall.answerChangesAt(expiresAtMs);
    return true;
  }

  isExpired(key: string): boolean {
    const entry = this.hasExpired ? this.#entries.get(key) : undefined;
    return entry !== undefined && !this.isVisible(entry);
  }

  /** Whether the key is stored with this revision, even if it has expired. */
  holds(key: string, revision: number): boolean {
    return this.#entries.get(key)?.revision === revision;
  }

  /** 0 for a key that does not exist. */
  revisionOf(key: string): number {
    return this.get(key)?.revision ?? 0;
  }

  /**
   * @param given the revision, if the caller has removed the key in case it had expired
   * @returns the revision of the write
   */
  put(key: string, value: StoredValue, lease = 0, given?: number, expiresAtMs?: number): number {
    if (given === undefined) this.removeIfExpired(key);
    const revision = given ?? this.#context.nextRevision();
    const kept = ownCopyOf(value);
    const recent = this.#recent.get(key);
    const isPacked = kept instanceof Uint8Array && kept.length <= packedBytesMax;
    if (
      recent?.lease === lease &&
      (recent.expiresAtMs === undefined) === (expiresAtMs === undefined) &&
      (recent.packed !== undefined) === isPacked
    ) {
      recent.revision = revision;
      recent.value = kept;
      if (expiresAtMs !== undefined) this.#expiries.move(recent as ExpiringEntry, expiresAtMs);
      this.#recorder.record(recent.key, revision, kept, false);
      return revision;
    }
    let entry: RecentEntry;
    if (expiresAtMs !== undefined) entry = new ExpiringEntry(key, revision, kept, expiresAtMs);
    else
      entry = isPacked ? new PackedEntry(key, revision, kept, lease) : { key, revision, value: kept, lease };
    const isNew = this.#set(key, entry) === undefined;
    if (this.#recent.size === recentMax) this.#recent.clear();
    if (!isNew) this.#recent.set(key, entry);
    this.#recorder.record(key, revision, kept, isNew);
    return revision;
  }

  /** @returns whether there was one that had not expired */
  delete(key: string, revision?: number): boolean {
    const entry = this.#entries.get(key);
    if (entry === undefined) return false;
    // A snapshot in progress keeps the stored key alive, so a second copy in the history would make deleting need memory.
    const storedKey = (entry as Partial<RecentEntry>).key ?? this.shared(key)[0];
    this.#entries.delete(key);
    this.#recent.delete(key);
    this.#unindex(key, entry);
    this.#recorder.record(storedKey, revision ?? this.#context.nextRevision(), undefined, false);
    return this.isVisible(entry);
  }

  /** All get one revision, which is returned. */
  writeAll(writes: readonly Write[]): number {
    if (this.hasExpired) for (const write of writes) this.removeIfExpired(write[0]);
    const revision = this.#context.nextRevision();
    let expiring: string[] | undefined;
    for (const write of writes) {
      const expiresAtMs =
        this.#context.version >= since.wallTime && Number.isFinite(write[3]) ? write[3] : undefined;
      if (write[1] === undefined) this.delete(write[0], revision);
      else this.put(write[0], write[1], write[2], revision, expiresAtMs);
      if (expiresAtMs === undefined) continue;
      expiring ??= [];
      expiring.push(write[0]);
    }
    // The index orders the keys of one revision by name.
    for (const key of expiring?.sort() ?? []) {
      const entry = this.#entries.get(key);
      if (entry instanceof ExpiringEntry) this.#expiries.move(entry, entry.expiresAtMs);
    }
    return revision;
  }

  /** Before a write, so that watchers get the deletion of the expired key first. */
  removeIfExpired(key: string): void {
    if (this.isExpired(key)) this.delete(key);
  }

  /** Removes up to `count` expired keys, the earliest first, and holds back those that have to stay. */
  removeExpired(count: number, stays: (key: string) => boolean): void {
    for (let left = count; left > 0 && this.earliestExpiryMs <= this.#context.wall.nowMs; left--) {
      const { key } = this.#expiries.first as ExpiringEntry;
      if (stays(key)) this.holdBack(key);
      else this.delete(key);
    }
  }

  holdBack(key: string): void {
    this.#expiries.delete(this.#entries.get(key) as ExpiringEntry);
    this.#heldBack.add(key);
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

  /** The entries with the prefix whose keys follow `after`, including expired ones. */
  under(prefix: string, after: string | null): Iterable<readonly [string, StoredEntry]> {
    return this.stored(boundsOf(prefix, after));
  }

  /** Including expired ones. */
  stored(bounds: Bounds, isReverse = false): Iterable<readonly [string, StoredEntry]> {
    return isReverse ? this.#entries.reverseRange(...bounds) : this.#entries.range(...bounds);
  }

  /** Including expired ones. */
  storedIn(range: ReadRange): Iterable<readonly [string, StoredEntry]> {
    return this.stored(boundsOfRead(range, this.#context.version));
  }

  /** Including expired ones. */
  countStored(bounds: Bounds): number {
    return this.#entries.count(...bounds);
  }

  page<Row>(
    bounds: Bounds,
    rowOf: (key: string, entry: StoredEntry) => Row,
    { divisor = 1, isReverse, limit, keysOnly, mayStopShort, namesLeased }: PageOptions = {},
  ): Page<Row> {
    const entriesMax = Math.min(Math.ceil(pageEntriesMax / divisor), limit ?? pageEntriesMax);
    const bytesMax = pageBytesMax / divisor;
    const mayHaveExpiry = this.hasExpired || this.earliestExpiryMs !== Number.POSITIVE_INFINITY;
    let expiredLeft = mayStopShort === true ? pageExpiredMax / divisor : Number.POSITIVE_INFINITY;
    let through: string | undefined;
    const pairs: (readonly [string, StoredEntry])[] = [];
    for (const pair of this.stored(bounds, isReverse)) {
      if (!mayHaveExpiry || this.isVisible(pair[1])) {
        if (pairs.push(pair) > entriesMax) break;
      } else if (--expiredLeft <= 0) {
        through = pair[0];
        break;
      }
    }
    // A short loop of its own: in a large store the processor then fetches many entries from memory at once.
    let count = 0;
    for (let bytes = 0; count < Math.min(pairs.length, entriesMax) && bytes < bytesMax; count++) {
      const pair = pairs[count] as readonly [string, StoredEntry];
      bytes += pair[0].length + (keysOnly === true ? 0 : sizeOf(pair[1].packed ?? pair[1].value));
    }
    const rows = pairs.slice(0, count).map(([key, entry]) => rowOf(key, entry));
    const leased =
      namesLeased === true && pairs.slice(0, count).flatMap(([key, { lease }]) => (lease === 0 ? [] : [key]));
    const page = {
      rows,
      hasMore: count < pairs.length,
      revision: this.#context.revision,
      ...(leased && { leased }),
    };
    return through === undefined || page.hasMore ? page : { ...page, hasMore: true, through };
  }

  /** As of this call. */
  rows(): Iterable<StoreRow> {
    this.#recent.clear();
    return rowsOf(this.#entries.range());
  }

  add([key, revision, value, lease, expiresAtMs]: StoreRow): void {
    const isPacked = value instanceof Uint8Array && value.length <= packedBytesMax;
    const kept = isPacked ? value : ownCopyOf(value);
    if (expiresAtMs !== undefined) this.#set(key, new ExpiringEntry(key, revision, kept, expiresAtMs));
    else if (isPacked) this.#set(key, new PackedEntry(key, revision, value, lease));
    else this.#set(key, { revision, value: kept, lease });
  }

  /** To be called after the last `add`. */
  restored(): void {
    this.#expiries.sortByRevision();
  }

  #set(key: string, entry: StoredEntry): StoredEntry | undefined {
    const { lease } = entry;
    const previous = this.#entries.exchange(key, entry);
    if (previous !== undefined) this.#unindex(key, previous);
    if (entry instanceof ExpiringEntry) this.#expiries.add(entry);
    if (lease !== 0)
      this.#keysByLease.set(lease, (this.#keysByLease.get(lease) ?? new Set<string>()).add(key));
    return previous;
  }

  #unindex(key: string, entry: StoredEntry): void {
    this.#context.removedBytes += key.length + sizeOf(entry.packed ?? entry.value);
    if (entry.lease !== 0) this.#keysByLease.get(entry.lease)?.delete(key);
    if (!(entry instanceof ExpiringEntry)) return;
    this.#expiries.delete(entry);
    this.#heldBack.delete(key);
  }
}

export function entryRowOf(key: string, { revision, value, expiresAtMs }: StoredEntry): EntryRow {
  return expiresAtMs === undefined ? [key, revision, value] : [key, revision, value, expiresAtMs];
}

function* rowsOf(entries: Iterable<readonly [string, StoredEntry]>): Generator<StoreRow> {
  for (const [key, { revision, value, lease, expiresAtMs }] of entries)
    yield expiresAtMs === undefined
      ? [key, revision, value, lease]
      : [key, revision, value, lease, expiresAtMs];
}
