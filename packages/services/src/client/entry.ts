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
}

export function entryOf<T>({ 0: key, 1: revision, 2: value }: EntryRow): Entry<T> {
  return { key, value: fromStored(value), revision };
}
