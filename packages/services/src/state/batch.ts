/** How much of a job goes into one command or answer. */

export const batchBytesMax = 2 ** 20;
/** Counted for each item, so that small ones are bounded in number too: a command holds the thread of its nodes. */
export const itemBytes = 1_024;

/** The first items that fit, and at least one if there is one. */
export function firstBatch<Item>(items: Iterable<Item>, sizeOf: (item: Item) => number): Item[] {
  const batch: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    bytes += itemBytes + sizeOf(item);
    if (bytes > batchBytesMax && batch.length > 0) break;
    batch.push(item);
  }
  return batch;
}
