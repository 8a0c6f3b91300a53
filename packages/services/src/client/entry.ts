/** An entry as the app gets it. */
import type { EntryRow } from '../message.ts';
import { fromStored } from '../value.ts';

/** A key with its value. */
export interface Entry<T = unknown> {
  readonly key: string;
  readonly value: T;
  /** Of the write that gave it this value. A later write to any key of its shard has a higher one. */
  readonly revision: number;
}

export function entryOf<T>({ 0: key, 1: revision, 2: value }: EntryRow): Entry<T> {
  return { key, value: fromStored(value), revision };
}
