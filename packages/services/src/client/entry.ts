/** The entries that reads return. */
import type { EntryRow } from '../message.ts';
import { fromStored } from '../value.ts';

/** A key with its value and revision. */
export interface Entry<T = unknown> {
  /** The key. */
  readonly key: string;
  /** The decoded value. It is not checked against `T`. */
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

export function entryOf<T>({ 0: key, 1: revision, 2: stored, 3: expiresAtMs }: EntryRow): Entry<T> {
  const value = fromStored<T>(stored);
  return expiresAtMs === undefined ? { key, value, revision } : { key, value, revision, expiresAtMs };
}

/** A `KeyEntry`. The overloads of the lists give it that type. */
export function keyEntryOf({ 0: key, 1: revision, 3: expiresAtMs }: EntryRow): Entry<never> {
  return (expiresAtMs === undefined ? { key, revision } : { key, revision, expiresAtMs }) as Entry<never>;
}
