/**
 * One snapshot of a state that consists of several tables, encoded a little at a time while commands go on.
 *
 * ```text
 * | length u32 | MessagePack [name of the table, rows] | … | 0 u32 |
 * ```
 */
import { anything, CodedError, decodeValue, list, stateLimits, text, tuple } from '@quorate/core';
import { roughBytes } from '../format/outcomes.ts';
import { encodeSavedValue, fixed, SnapshotChunks } from './state-bytes.ts';

/** About so many bytes are encoded at a time: about a millisecond of a thread. */
const chunkBytes = 32 * 1024;
const chunkSchema = tuple(text(Number.MAX_SAFE_INTEGER), list(anything, chunkBytes));

/**
 * For `snapshot`. The rows are MessagePack values, and are read later: each table has to be a copy, or a range of a
 * `SortedMap`, which stays as it was.
 */
export function snapshotTables(
  tables: Readonly<Record<string, Iterable<unknown>>>,
): AsyncIterable<Uint8Array> {
  // A map stands for its range of this moment only if its iterator is made now.
  return fixed(chunksOf(Object.entries(tables).map(([name, rows]) => [name, rows[Symbol.iterator]()])));
}

/**
 * For `restore`: hands each row to the function of its table, in the order in which they were saved. A table that the
 * snapshot lacks has no rows, so a state can grow by tables.
 * @throws CodedError `ERR_FRAME_INVALID` for other bytes; `ERR_FOREIGN_DATA` for a table that has no function
 */
export async function restoreTables(
  saved: unknown,
  tables: Readonly<Record<string, (row: never) => unknown>>,
): Promise<void> {
  if (typeof saved !== 'object' || saved === null || !(Symbol.asyncIterator in saved))
    throw new CodedError(
      'ERR_FRAME_INVALID',
      'the snapshot cannot be restored: it is no stream of bytes',
      {},
    );
  const chunks = new SnapshotChunks(saved as AsyncIterable<Uint8Array>);
  for (;;) {
    const lengthBytes = new DataView((await chunks.take(4)).buffer).getUint32(0);
    if (lengthBytes === 0) return;
    const [table, rows] = chunkSchema(decodeValue(await chunks.take(lengthBytes), stateLimits), 'snapshot');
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
): AsyncGenerator<Uint8Array> {
  for (const [name, remaining] of tables) {
    for (let rows = takeRows(remaining); rows.length > 0; rows = takeRows(remaining)) {
      const encoded = encodeSavedValue([name, rows], `.${name}`);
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
