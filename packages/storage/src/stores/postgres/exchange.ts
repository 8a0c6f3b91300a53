/** The JSON that a store and the functions of `schema.ts` exchange. */
import { isChunkKey } from '../keys.ts';
import type { Break, Guard, Operation, Stored } from '../store.ts';

/** One page of the keys in `[from, until)`. */
export interface Page {
  readonly from: string;
  readonly until: string;
  readonly afterRevision: number;
  readonly pageKeys: number;
  readonly keysOnly: boolean;
}

export interface Request {
  readonly guards: readonly Guard[];
  readonly operations: readonly (Operation | Page)[];
  /** Its only put expires, and is not a new revision if it only renews the same value. */
  readonly isPresence?: true;
}

/** A request as it is sent. The values of all puts follow each other in one binary parameter. */
export interface Item extends Omit<Request, 'operations'> {
  readonly operations: readonly (
    | { readonly put: string; readonly offset: number; readonly length: number; readonly isWatched: boolean }
    | { readonly remove: string; readonly until: string }
    | { readonly get: string }
    | Page
  )[];
}

/** The value is in base64. A watch gets null for one that the same exchange has put, or that was overwritten since. */
export type Entry = readonly [key: string, revision: number, version: number, value: string | null];

export type Result = readonly [succeeded: boolean, revision: number, found: readonly Entry[]];

/** The state after the writes of an exchange, as of one revision. */
export interface Reading {
  readonly revision: number;
  /** Of that revision. */
  readonly writer: string | null;
  readonly breaks: readonly Break[];
  /** The puts after the revision that was asked for, up to `reached`. */
  readonly puts: readonly Entry[];
  readonly reached: number | null;
  readonly results: readonly Result[];
}

/** Text cannot hold a zero. This sorts before every other character of a key. */
const lowest = '\x01';

export function keyAfter(key: string): string {
  return key + lowest;
}

export function encodeRequests(requests: readonly Request[]): { items: string; bytes: Buffer } {
  const values: Uint8Array[] = [];
  let end = 0;
  const encode = (one: Operation | Page): Item['operations'][number] => {
    if ('remove' in one)
      return { remove: one.remove.replace('\0', lowest), until: one.until ?? keyAfter(one.remove) };
    if (!('put' in one)) return one;
    const [offset, length] = [end, one.value.byteLength];
    values.push(one.value);
    end += length;
    return { put: one.put, offset, length, isWatched: !isChunkKey(one.put) };
  };
  const items = requests.map(({ guards, operations, isPresence }) => ({
    guards,
    isPresence,
    operations: operations.map(encode),
  }));
  return { items: JSON.stringify(items), bytes: Buffer.concat(values) };
}

export function storedOf([key, revision, version, value]: Entry): Stored {
  return { key, value: Buffer.from(value ?? '', 'base64'), revision, version };
}
