/** The work on indexes that needs no code of the app: reading their heads, forcing a scan, and dropping unused ones. */
import { type IndexChange, type IndexHeads, indexStatus } from '@quorate/cluster/store/format/row-indexes';
import type { CallOptions } from '@quorate/consensus';
import { alone } from '@quorate/consensus/client/queries';
import { pause } from '@quorate/core/internal';
import { type Retrying, repeat } from '../../client/repeat.ts';
import { type ActorGroup, actorCommandKind, indexedActorsVersion } from '../message.ts';
import type { Bytes } from '../replicated/pages/bytes.ts';
import { type Head, isDeclaredAgain, packHead, restarted, unpackHead } from './index-head.ts';

export const hourMs = 3_600_000;
const unusedHoursMax = 7 * 24;
/** Each process acts once an hour, so a release that has not acted for so long has ended. */
export const silentHours = 2;

/** @returns null while the group, or the routines of its rows, have a format without indexes */
export async function readHeads(group: ActorGroup, options: CallOptions): Promise<Map<Bytes, Bytes> | null> {
  // A replica of 0.8.0 would take the next query for a fault of its caller.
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
async function settleHead(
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

/**
 * Counts the hours in which this code runs without a stored index, and drops that after a week. Code that has the index
 * resets the count. No time passes while the app is stopped, so a restored backup keeps its indexes.
 *
 * @param migrations how many this code has
 */
export async function dropUnusedIndexes(
  group: ActorGroup,
  isDeclared: (identity: Bytes) => boolean,
  migrations: number,
  retrying: Retrying,
): Promise<void> {
  const { clock, signal } = retrying;
  const options = { signal, timeoutMs: 30_000 };
  const settleUnused = async (nextOf: (head: Head, nowMs: number) => Head | undefined): Promise<'done'> => {
    for (const identity of (await readHeads(group, options))?.keys() ?? [])
      if (!isDeclared(identity))
        await settleHead(group, identity, (head) => nextOf(head, clock.wallMs()), options);
    return 'done';
  };
  // The next release may declare the index again within minutes.
  if (migrations > 0)
    await repeat(retrying, () => settleUnused((head, nowMs) => deleted(head, migrations, nowMs)));
  for (await pause(clock, hourMs, signal); !signal.aborted; await pause(clock, hourMs, signal)) {
    try {
      await settleUnused((head, nowMs) => aged(head, nowMs) ?? deleted(head, migrations, nowMs));
    } catch {
      // An hour that is not counted only delays the drop.
    }
  }
}

/**
 * Notes that the migrations of this code were free to change the fields. Code that has both the index and these migrations
 * then builds it again, so the note waits while such code may still run, as it does in the rollout of the deletion.
 */
function deleted(head: Head, migrations: number, nowMs: number): Head | undefined {
  const bound = head.unusedHours < silentHours ? head.openedWith : 0;
  if (migrations <= Math.max(head.since, bound) || isDeclaredAgain(head.deletedAt, migrations))
    return undefined;
  return { ...head, deletedAt: migrations, countedAtMs: nowMs };
}

function aged(head: Head, nowMs: number): Head | undefined {
  if (head.status === indexStatus.dropped) return head;
  // Any number of processes count the same hour once.
  if (Math.abs(nowMs - head.countedAtMs) < 0.99 * hourMs) return undefined;
  const unusedHours = head.unusedHours + 1;
  const status = unusedHours >= unusedHoursMax ? indexStatus.dropped : head.status;
  return { ...head, status, unusedHours, countedAtMs: nowMs };
}
