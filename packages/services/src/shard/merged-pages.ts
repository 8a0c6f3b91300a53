/** Merges the listings of several shards into one in key order. It holds less than two pages of each. */
import type { EntryRow, Page } from '../format/message.ts';

type KeyedRow = readonly [key: string, ...unknown[]];

/** All rows that follow those of the page before, up to the key `through`; null on the last page. */
export interface MergedPage<Row = EntryRow> {
  readonly rows: readonly Row[];
  readonly through: string | null;
}

interface Listing<Row> {
  readonly shard: number;
  /** Read, and not given yet. */
  rows: Row[];
  after: string | null;
  hasMore: boolean;
  lastPageRows: number;
}

/** The pages of all shards together add up to about this many full pages. */
const pagesAtOnce = 4;

/** @param ask gives the page of a shard behind a key, with the size of a whole one divided by `divisor` */
export async function* mergedPages<Row extends KeyedRow = EntryRow>(
  shards: readonly number[],
  ask: (shard: number, after: string | null, divisor: number) => Promise<Page<Row>>,
  from: string | null = null,
  isReverse = false,
): AsyncGenerator<MergedPage<Row>> {
  const listings = shards.map(
    (shard): Listing<Row> => ({ shard, rows: [], after: from, hasMore: true, lastPageRows: 0 }),
  );
  const readOn = async (listing: Listing<Row>): Promise<void> => {
    const { rows, hasMore, through } = await ask(
      listing.shard,
      listing.after,
      Math.ceil(shards.length / pagesAtOnce),
    );
    listing.rows = listing.rows.concat(rows);
    listing.after = through ?? rows.at(-1)?.[0] ?? null;
    listing.hasMore = hasMore;
    listing.lastPageRows = rows.length;
  };
  for (;;) {
    // Also those that are only half empty, or each round trip would serve one shard.
    await Promise.all(
      listings.filter((one) => one.hasMore && one.rows.length <= one.lastPageRows / 2).map(readOn),
    );
    const ends = listings.flatMap(({ hasMore, after }) => (hasMore ? [after] : [])).sort();
    const through = ends.at(isReverse ? -1 : 0) ?? null;
    const rows = ([] as Row[]).concat(
      ...listings.map((listing) => takeThrough(listing.rows, through, isReverse)),
    );
    yield { rows: shards.length === 1 ? rows : rows.sort(isReverse ? byKeyReversed : byKey), through };
    if (through === null) return;
  }
}

export function byKey([one]: KeyedRow, [other]: KeyedRow): number {
  return one < other ? -1 : 1;
}

export function byKeyReversed(one: KeyedRow, other: KeyedRow): number {
  return byKey(other, one);
}

function takeThrough<Row extends KeyedRow>(rows: Row[], through: string | null, isReverse: boolean): Row[] {
  if (through === null) return rows.splice(0);
  return rows.splice(0, rows.findLastIndex(([key]) => (isReverse ? key >= through : key <= through)) + 1);
}
