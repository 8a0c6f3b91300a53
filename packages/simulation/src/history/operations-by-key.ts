/** The operations of a history, key by key. */
import type { History } from './history.ts';
import { constrains } from './unknown-outcome.ts';

/** The operations of each key that constrain anything, ascending: a counting sort by key. */
export function* operationsByKey(history: History): Generator<Int32Array> {
  const { keyIds } = history;
  const keyIdMax = keyIds.reduce((max, key) => Math.max(max, key), -1);
  /** Where each key's operations begin among the sorted; one more entry ends the last key. */
  const starts = new Int32Array(keyIdMax + 2);
  for (let operation = 0; operation < keyIds.length; operation++) {
    if (constrains(history, operation)) increment(starts, (keyIds[operation] as number) + 1);
  }
  for (let key = 0; key <= keyIdMax; key++) {
    starts[key + 1] = (starts[key + 1] as number) + (starts[key] as number);
  }
  const sorted = new Int32Array(starts[keyIdMax + 1] as number);
  const filled = starts.slice();
  for (let operation = 0; operation < keyIds.length; operation++) {
    if (constrains(history, operation)) sorted[increment(filled, keyIds[operation] as number)] = operation;
  }
  for (let key = 0; key <= keyIdMax; key++) {
    const operations = sorted.subarray(starts[key], starts[key + 1]);
    if (operations.length > 0) yield operations;
  }
}

/** @returns the count as it was */
function increment(counts: Int32Array, at: number): number {
  const count = counts[at] as number;
  counts[at] = count + 1;
  return count;
}
