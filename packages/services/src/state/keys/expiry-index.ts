/**
 * The entries that expire, in the order of their expiry, revision and key. That order follows from the entries alone, so a
 * replica that has restored a snapshot removes them in the same order as the others.
 *
 * The entries of one millisecond form a ring, so that a write moves an entry without a search and without allocating.
 */
import { SortedMap } from '@quorate/consensus';
import type { StoredValue } from '../../format/value.ts';
import { packBytes, packedBytesMax, unpackBytes } from './packed-entry.ts';

export class ExpiringEntry {
  readonly key: string;
  revision: number;
  packed: string | undefined;
  #plain: StoredValue = null;
  expiresAtMs: number;
  /** Both are the entry itself while it is in no ring. */
  previous: ExpiringEntry = this;
  next: ExpiringEntry = this;

  constructor(key: string, revision: number, value: StoredValue, expiresAtMs: number) {
    this.key = key;
    this.revision = revision;
    this.value = value;
    this.expiresAtMs = expiresAtMs;
  }

  /** A field would take memory in every entry. */
  get lease(): number {
    return 0;
  }

  get value(): StoredValue {
    return this.packed === undefined ? this.#plain : unpackBytes(this.packed);
  }

  set value(value: StoredValue) {
    const isPacked = value instanceof Uint8Array && value.length <= packedBytesMax;
    this.packed = isPacked ? packBytes(value) : undefined;
    this.#plain = isPacked ? null : value;
  }
}

export class ExpiryIndex {
  /** Each ring has a head that stands for no key. */
  readonly #heads = new SortedMap<number, ExpiringEntry>();
  #firstHead: ExpiringEntry | undefined;
  /** The writes of one log entry mostly go to the same ring. */
  #lastUsed: ExpiringEntry | undefined;

  get first(): ExpiringEntry | undefined {
    return this.#firstHead?.next;
  }

  /** Infinite if there is none. */
  get earliestMs(): number {
    return this.#firstHead?.expiresAtMs ?? Number.POSITIVE_INFINITY;
  }

  /** Puts the entry behind the others of its millisecond. */
  add(entry: ExpiringEntry): void {
    link(this.#headOf(entry.expiresAtMs), entry);
  }

  /** For an entry that was written again. */
  move(entry: ExpiringEntry, expiresAtMs: number): void {
    const isAlone = entry.next !== entry && entry.next === entry.previous;
    if (isAlone && entry.expiresAtMs === expiresAtMs) return;
    this.delete(entry);
    entry.expiresAtMs = expiresAtMs;
    this.add(entry);
  }

  delete(entry: ExpiringEntry): void {
    const { previous, next } = entry;
    if (next === entry) return;
    previous.next = next;
    next.previous = previous;
    entry.previous = entry;
    entry.next = entry;
    if (previous !== next) return;
    this.#heads.delete(entry.expiresAtMs);
    if (this.#lastUsed === next) this.#lastUsed = undefined;
    if (this.#firstHead === next) this.#firstHead = this.#heads.first()?.[1];
  }

  /** To be called after the entries of a snapshot were added, which come in the order of their keys. */
  sortByRevision(): void {
    for (const [, head] of this.#heads) {
      const entries: ExpiringEntry[] = [];
      for (let entry = head.next; entry !== head; entry = entry.next) entries.push(entry);
      head.previous = head;
      head.next = head;
      for (const entry of entries.sort((one, other) => one.revision - other.revision)) link(head, entry);
    }
  }

  #headOf(atMs: number): ExpiringEntry {
    if (this.#lastUsed?.expiresAtMs === atMs) return this.#lastUsed;
    let head = this.#heads.get(atMs);
    if (head === undefined) {
      head = new ExpiringEntry('', 0, null, atMs);
      this.#heads.set(atMs, head);
      if (atMs < this.earliestMs) this.#firstHead = head;
    }
    this.#lastUsed = head;
    return head;
  }
}

function link(head: ExpiringEntry, entry: ExpiringEntry): void {
  entry.previous = head.previous;
  entry.next = head;
  head.previous.next = entry;
  head.previous = entry;
}
