/** The entries that reads return. */
import type { EntryRow } from '../format/message.ts';
import { withDecoded } from '../format/value.ts';

/** A key with its value and revision. */
export interface Entry<T = unknown> {
  /** The key. */
  readonly key: string;
  /** The decoded value. It is not checked against `T`. If it is unreadable, using it throws an error that names the key. */
  readonly value: T;
  /**
   * The revision of the write that set this value. Any later write in the same shard has a higher revision.
   * Pass it as `ifRevision` for a compare-and-set.
   */
  readonly revision: number;
  /** When the key expires, in milliseconds since 1970. Only set for a key that was written with `ttlMs`. */
  readonly expiresAtMs?: number;
}

/** An entry of a list with `keysOnly`. */
export type KeyEntry = Omit<Entry, 'value'>;

export function entryOf<T>({ 0: key, 1: revision, 2: value, 3: expiresAtMs }: EntryRow): Entry<T> {
  const entry = expiresAtMs === undefined ? { key, value, revision } : { key, value, revision, expiresAtMs };
  return withDecoded(entry, 'value', 'the key', key) as Entry<T>;
}

/** A `KeyEntry`. The overloads of the lists give it that type. */
export function keyEntryOf({ 0: key, 1: revision, 3: expiresAtMs }: EntryRow): Entry<never> {
  return (expiresAtMs === undefined ? { key, revision } : { key, revision, expiresAtMs }) as Entry<never>;
}
