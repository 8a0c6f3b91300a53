/** How much of a job goes into one command or answer. */
import type { News } from '../format/job-messages.ts';
import { bytesOf, type StoredValue } from '../format/value.ts';

export const batchBytesMax = 2 ** 20;
/** Counted for each item, so that small ones are bounded in number too: a command holds the thread of its nodes. */
export const itemBytes = 1_024;
/** Counted for each put, so that small ones are bounded in number too. */
export const putBytes = itemBytes / 4;

/** One log entry makes at most so many jobs due, and removes at most so many, because it holds the thread of its nodes. */
export const stepsMax = 1_024;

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

export function bytesOfNews(news: News): number {
  switch (news[0]) {
    case 'complete':
      return news[2].reduce(
        (sum, [key, value]) => sum + putBytes + bytesOf(key) + bytesOf(value),
        bytesOf(news[1]),
      );
    case 'fail':
    case 'invalid':
      return Object.values<StoredValue>({ ...news[1] }).reduce<number>((sum, text) => sum + bytesOf(text), 0);
    case 'progress':
      return bytesOf(news[1]);
    default:
      return 0;
  }
}
