/**
 * A watch of keys: its cursor, the present entries if they are wanted, and then the changes.
 *
 * The present entries come in pages of different moments. An entry that is newer than the start of the watch is left out
 * of them, because it comes as a change.
 */
import type { CallOptions } from '@quorate/consensus';
import type { Lifetime } from '../client/lifetime.ts';
import { pagesOf } from '../client/pages.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import { checkFlag, invalid } from '../limits.ts';
import type { ChangeRow, EntryRow, Page, Position } from '../message.ts';
import { fromStored } from '../value.ts';
import { follow, memoryOf, readAheadBytes } from '../watch/follow.ts';
import { type Feed, type Subscription, subscribe } from '../watch/subscription.ts';
import { entryOf } from './entry.ts';

/** A write or a deletion. The changes of one transaction have the same revision. */
export type Change<T = unknown> = {
  readonly key: string;
  readonly revision: number;
  /** As `from`, it resumes right after this change, also in another process. Its content may change between versions. */
  readonly cursor: string;
} & ({ readonly type: 'put'; readonly value: T } | { readonly type: 'delete'; readonly value: undefined });

/** Where a watch begins; by default with the first change after the call. */
export interface WatchOptions extends CallOptions {
  /** The cursor of the last change that was handled. It wins over `initial`. */
  readonly from?: string | undefined;
  /** Whether the present entries come first, each as a `put`. */
  readonly initial?: boolean;
}

interface Cursor {
  readonly position: number;
  /** While the present entries are given: the revision at `position`, and the last key so far. */
  readonly listing: { readonly revision: number; readonly after: string | null } | undefined;
}

const cursorWanted = 'the cursor of a change in this store';

/** @throws CodedError ERR_OPTION_INVALID */
export function watchKeys<T>(
  lifetime: Lifetime,
  prefix: string,
  options: WatchOptions,
): Subscription<Change<T>> {
  const { group } = lifetime;
  const { from, initial = false } = options;
  checkFlag('initial', initial);
  const resumed = from === undefined ? undefined : parseCursor(from);
  return subscribe(lifetime, options, async (feed) => {
    const [end, revision] = await group.queryFirst<Position>(['position', 'kv', prefix], feed.call);
    const cursor = resumed ?? { position: end, listing: initial ? { revision, after: null } : undefined };
    if (cursor.position > end) throw invalid('from', from, cursorWanted);
    await givePresent(group, feed, prefix, cursor);
    await follow(group, feed, { history: 'kv', prefix, after: cursor.position, itemOf: changeOf<T> });
  });
}

async function givePresent<T>(
  group: ServiceGroup,
  feed: Feed<Change<T>>,
  prefix: string,
  { position, listing }: Cursor,
): Promise<void> {
  if (listing === undefined) return;
  const ask = (after: string | null): Promise<Page<EntryRow>> =>
    group.waitFor(['list', prefix, after], feed.call);
  for await (const page of pagesOf(ask, listing.after)) {
    const rows = page.rows.filter(([, revision]) => revision <= listing.revision);
    feed.push(
      rows.map((row) => ({
        type: 'put',
        ...entryOf<T>(row),
        cursor: `${position}.${listing.revision}.${Buffer.from(row[0]).toString('base64url')}`,
      })),
      rows.reduce((sum, [key, , value]) => sum + memoryOf(key, value), 0),
    );
    await feed.drained(readAheadBytes);
  }
}

function changeOf<T>([position, key, revision, value]: ChangeRow): Change<T> {
  const cursor = String(position);
  if (value === undefined) return { type: 'delete', key, value, revision, cursor };
  return { type: 'put', key, value: fromStored(value), revision, cursor };
}

function parseCursor(text: unknown): Cursor {
  const match = typeof text === 'string' ? /^(\d{1,15})(?:\.(\d{1,15})\.([\w-]{1,1400}))?$/.exec(text) : null;
  if (match === null) throw invalid('from', text, cursorWanted);
  const [, position, revision, key] = match;
  const listing =
    key === undefined
      ? undefined
      : { revision: Number(revision), after: Buffer.from(key, 'base64url').toString() };
  return { position: Number(position), listing };
}
