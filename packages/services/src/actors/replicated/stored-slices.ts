/** The parts of collections that a read gets together with the state. */
import { batchBytesMax } from '../../state/batch.ts';
import { type SliceRange, type StoredSlice, slicesMax } from '../message.ts';
import { stateToBytes } from '../packed-state.ts';
import { rowBytes, type StoredRows } from './pages/collections.ts';

/** A character of a key may take two bytes in the answer. */
export const sliceBytesMax: number = batchBytesMax / 2;

/** The collections share one limit on bytes, in their order. Each gets its first entry regardless. */
export function readSlices(
  ranges: readonly SliceRange[],
  rowsOf: (name: string) => StoredRows,
): StoredSlice[] {
  let bytesLeft = sliceBytesMax;
  return ranges.slice(0, slicesMax).map(([name, from, to, isReverse, limit]) => {
    const stored = rowsOf(name);
    const [rows, mayHaveMore] = stored.page(from, to, isReverse, limit, bytesLeft);
    for (const [key, value] of rows) bytesLeft -= rowBytes + key.length + value.length;
    return [rows.map(([key, value]) => [key, stateToBytes(value)] as const), mayHaveMore, stored.size];
  });
}
