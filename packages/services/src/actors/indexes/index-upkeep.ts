/** The work on indexes that needs no code of the app: reading and changing their heads, and forcing a scan. */
import { type IndexChange, type IndexHeads, indexStatus } from '@quorate/cluster/store/format/row-indexes';
import type { CallOptions } from '@quorate/consensus';
import { alone } from '@quorate/consensus/client/queries';
import { type ActorGroup, actorCommandKind, indexedActorsVersion } from '../message.ts';
import type { Bytes } from '../replicated/pages/bytes.ts';
import { type Head, packHead, restarted, unpackHead } from './index-head.ts';

/** @returns null while the group, or the routines of its rows, have a format without indexes */
export async function readHeads(group: ActorGroup, options: CallOptions): Promise<Map<Bytes, Bytes> | null> {
  // In an earlier format, the next query could answer with an empty list.
  const version = await group.query(['name', true, true], options);
  if (version !== true && !(typeof version === 'number' && version >= indexedActorsVersion)) return null;
  const heads = (await group.query(['indexes'], alone(options))) as IndexHeads | null;
  return heads && new Map(heads);
}

/** @returns false if a head was not as expected */
export async function changeIndexes(
  group: ActorGroup,
  change: IndexChange,
  options: CallOptions,
): Promise<boolean> {
  return (await group.propose([actorCommandKind.changeIndexes, change], options)) === true;
}

/** Replaces a head until `nextOf` leaves it as it is, or it is gone. */
export async function settleHead(
  group: ActorGroup,
  identity: Bytes,
  nextOf: (head: Head) => Head | undefined,
  options: CallOptions,
): Promise<void> {
  for (;;) {
    const stored = (await readHeads(group, options))?.get(identity);
    const next = stored === undefined ? undefined : nextOf(unpackHead(stored));
    if (stored === undefined || next === undefined) return;
    await changeIndexes(group, { heads: [[identity, stored, packHead(next)]], actors: [] }, options);
  }
}

/**
 * Makes every index of a group scan its actors again. A process of the app does that at its next query, or within an hour.
 * @returns the names of the indexes
 */
export async function reindex(group: ActorGroup, options: CallOptions): Promise<string[]> {
  const names: string[] = [];
  for (const [identity, stored] of (await readHeads(group, options)) ?? []) {
    const { name, round, status } = unpackHead(stored);
    if (status === indexStatus.dropped) continue;
    const nextOf = (head: Head) =>
      head.round === round && head.status !== indexStatus.dropped ? restarted(head) : undefined;
    await settleHead(group, identity, nextOf, options);
    names.push(name);
  }
  return names;
}
