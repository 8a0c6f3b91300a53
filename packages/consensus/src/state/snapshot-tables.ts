/**
 * One snapshot of a state that consists of several tables, encoded a little at a time while commands continue.
 *
 * ```text
 * | length u32 | MessagePack [name of the table, rows] | … | 0 u32 |
 * ```
 */
import { anything, CodedError, list, text, tuple } from '@quorate/core';
import { roughBytes } from '../format/outcomes.ts';
import {
  decodeSavedValue,
  encoderOfThisSnapshot,
  fixed,
  type SavedValueEncoder,
  SnapshotChunks,
} from './state-bytes.ts';

/** About so many bytes are encoded at a time: about a millisecond of a thread. */
const chunkBytes = 32 * 1024;
const chunkSchema = tuple(text(Number.MAX_SAFE_INTEGER), list(anything, chunkBytes));

/**
 * Builds one snapshot from several tables, without blocking commands. Return it from the state machine's `snapshot`.
 *
 * The rows are MessagePack values. They are read later, so each table must be a copy, or a range of a `SortedMap`,
 * which later commands do not affect.
 *
 * @example
 * ```ts
 * const users = new SortedMap<string, string>();
 * let nextId = 1;
 * return {
 *   // apply and query as usual
 *   snapshot: () => snapshotTables({ users: users.range(), counters: [nextId] }),
 *   async restore(saved) {
 *     users.clear();
 *     await restoreTables(saved, {
 *       users: ([id, name]: [string, string]) => users.set(id, name),
 *       counters: (id: number) => (nextId = id),
 *     });
 *   },
 * };
 * ```
 */
export function snapshotTables(
  tables: Readonly<Record<string, Iterable<unknown>>>,
): AsyncIterable<Uint8Array> {
  // A map stands for its range of this moment only if its iterator is made now.
  const begun = Object.entries(tables).map(([name, rows]) => [name, rows[Symbol.iterator]()] as const);
  return fixed(chunksOf(begun, encoderOfThisSnapshot()));
}

/**
 * Reads a snapshot made by {@link snapshotTables}, and passes each row to the function for its table, in the order in
 * which the rows were saved. A table that is missing from the snapshot has no rows, so you can add tables later.
 * @throws CodedError `ERR_FRAME_INVALID` if `saved` is not such a snapshot; `ERR_FOREIGN_DATA` if it contains a table
 * that has no function
 */
export async function restoreTables(
  saved: unknown,
  tables: Readonly<Record<string, (row: never) => unknown>>,
): Promise<void> {
  if (typeof saved !== 'object' || saved === null || !(Symbol.asyncIterator in saved))
    throw new CodedError(
      'ERR_FRAME_INVALID',
      'the snapshot cannot be restored: it is not a stream of bytes',
      {},
    );
  const chunks = new SnapshotChunks(saved as AsyncIterable<Uint8Array>);
  for (;;) {
    const lengthBytes = new DataView((await chunks.take(4)).buffer).getUint32(0);
    if (lengthBytes === 0) return;
    const [table, rows] = chunkSchema(decodeSavedValue(await chunks.take(lengthBytes)), 'snapshot');
    const restoreRow = Object.hasOwn(tables, table) ? tables[table] : undefined;
    if (restoreRow === undefined) {
      const line = `the snapshot has a table ${JSON.stringify(table)}; this state machine has ${Object.keys(tables).join(', ')}`;
      throw new CodedError('ERR_FOREIGN_DATA', line, { table });
    }
    for (const row of rows) restoreRow(row as never);
  }
}

async function* chunksOf(
  tables: readonly (readonly [string, Iterator<unknown>])[],
  encode: SavedValueEncoder,
): AsyncGenerator<Uint8Array> {
  for (const [name, remaining] of tables) {
    for (let rows = takeRows(remaining); rows.length > 0; rows = takeRows(remaining)) {
      const encoded = encode([name, rows], `.${name}`);
      const length = new Uint8Array(4);
      new DataView(length.buffer).setUint32(0, encoded.byteLength);
      yield length;
      yield encoded;
    }
  }
  yield new Uint8Array(4);
}

function takeRows(remaining: Iterator<unknown>): readonly unknown[] {
  const rows: unknown[] = [];
  for (let bytes = 0; bytes < chunkBytes; ) {
    const { done, value } = remaining.next();
    if (done === true) break;
    rows.push(value);
    bytes += roughBytes(value, chunkBytes);
  }
  return rows;
}
