/** What the log, the rows and their callers know about a page of an index. */
import { hash } from 'node:crypto';
import type { IndexPage } from '@quorate/cluster/store/format/row-indexes';

export const incompletePage: IndexPage = { head: null, rows: [], stale: [], hasMore: false, count: 0 };

/** A live query waits until this changes. */
export function digestOf({ head, rows, stale, hasMore, count }: IndexPage): string {
  const versions = [rows, stale].map((found) => found.map(([key, id, revision]) => [key, id, revision]));
  return hash('sha256', JSON.stringify([head === null, versions, hasMore, count]), 'base64');
}
