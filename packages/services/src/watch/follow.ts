/** The client's side of a watch: it holds the position, and asks the current leader for the changes after it. */
import type { ServiceGroup } from '../client/service-group.ts';
import type { ChangePage, HistoryName } from '../message.ts';
import { type StoredValue, sizeOf } from '../value.ts';
import type { Feed } from './subscription.ts';

/** How much a watch reads ahead of its consumer. */
export const readAheadBytes = 4 * 2 ** 20;

export interface Followed<Item> {
  readonly history: HistoryName;
  readonly prefix: string;
  readonly after: number;
  readonly itemsOf: (page: ChangePage) => readonly Item[];
}

/** Runs until the subscription ends. */
export async function follow<Item>(
  group: ServiceGroup,
  feed: Feed<Item>,
  { history, prefix, after, itemsOf }: Followed<Item>,
): Promise<never> {
  for (let position = after; ; ) {
    const { rows, through } = await group.waitFor<ChangePage>(
      ['changes', history, prefix, position],
      feed.call,
    );
    position = through;
    feed.push(
      itemsOf({ rows, through }),
      rows.reduce((sum, [, key, , value]) => sum + memoryOf(key, value), 0),
    );
    await feed.drained(readAheadBytes);
  }
}

/** About how many bytes a change takes as an object. */
export function memoryOf(key: string, value: StoredValue | undefined): number {
  return 128 + key.length + sizeOf(value);
}
