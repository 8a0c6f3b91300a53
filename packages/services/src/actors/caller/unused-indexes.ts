/** What a process does about the stored indexes that its code does not declare. */
import { indexStatus } from '@quorate/cluster/store/format/row-indexes';
import { pause } from '@quorate/core/internal';
import { type Retrying, repeat } from '../../client/repeat.ts';
import { type Head, isDeclaredAgain } from '../indexes/index-head.ts';
import { readHeads, settleHead } from '../indexes/index-upkeep.ts';
import type { ActorGroup } from '../message.ts';
import type { Bytes } from '../replicated/pages/bytes.ts';

export const hourMs = 3_600_000;
const unusedHoursMax = 7 * 24;
/** Each process acts once an hour, so a release that has not acted for so long has ended. */
export const silentHours = 2;

/**
 * Counts the hours in which this code runs without a stored index, and drops that after a week. Code that has the index
 * resets the count. No time passes while the app is stopped, so a restored backup keeps its indexes.
 *
 * @param declared the identities of this code's indexes
 * @param migrations how many this code has
 */
export async function dropUnusedIndexes(
  group: ActorGroup,
  declared: ReadonlySet<Bytes>,
  migrations: number,
  retrying: Retrying,
): Promise<void> {
  const { clock, signal } = retrying;
  const options = { signal, timeoutMs: 30_000 };
  const settleUnused = async (nextOf: (head: Head, nowMs: number) => Head | undefined): Promise<'done'> => {
    for (const identity of (await readHeads(group, options))?.keys() ?? [])
      if (!declared.has(identity))
        await settleHead(group, identity, (head) => nextOf(head, clock.wallMs()), options);
    return 'done';
  };
  // The next release may declare the index again within minutes. Most definitions have never had one, so those with
  // neither an index nor a migration save this read, and wait for their first hour.
  if (migrations > 0 || declared.size > 0)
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
 * Notes from which number of migrations on the code was free to change the fields. Code that has both the index and so many
 * migrations builds it again. So the number is above that of any such code that may still run, as it does in the rollout of
 * the deletion. If this code has added no migration, the note is for the next one.
 */
function deleted(head: Head, migrations: number, nowMs: number): Head | undefined {
  const withIndex = Math.max(head.since, head.unusedHours < silentHours ? head.openedWith : 0);
  const deletedAt = Math.max(migrations, withIndex + 1);
  if (migrations < withIndex || isDeclaredAgain(head.deletedAt, deletedAt)) return undefined;
  return { ...head, deletedAt, countedAtMs: nowMs };
}

function aged(head: Head, nowMs: number): Head | undefined {
  if (head.status === indexStatus.dropped) return head;
  // Any number of processes count the same hour once.
  if (Math.abs(nowMs - head.countedAtMs) < 0.99 * hourMs) return undefined;
  const unusedHours = head.unusedHours + 1;
  const status = unusedHours >= unusedHoursMax ? indexStatus.dropped : head.status;
  return { ...head, status, unusedHours, countedAtMs: nowMs };
}
