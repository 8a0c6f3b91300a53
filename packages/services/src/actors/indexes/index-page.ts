/** What the log, the rows and their callers know about a page of an index. */
import { hash } from 'node:crypto';
import { type FoundActor, foundIn, type IndexPage } from '@quorate/cluster/store/format/row-indexes';

export type UnpackedPage = IndexPage<readonly FoundActor[]>;

const noActors = new Uint8Array(0);

export const incompletePage: IndexPage = {
  head: null,
  rows: noActors,
  stale: noActors,
  hasMore: false,
  count: 0,
};

export function unpackPage({ head, rows, stale, hasMore, count }: IndexPage): UnpackedPage {
  return { head, rows: foundIn(rows), stale: foundIn(stale), hasMore, count };
}

/** A live query waits until this changes. */
export function digestOf({ head, rows, stale, hasMore, count }: UnpackedPage): string {
  const versions = [rows, stale].map((found) => found.map(([key, id, revision]) => [key, id, revision]));
  return hash('sha256', JSON.stringify([head === null, versions, hasMore, count]), 'base64');
}
