/** After a restart, gives the protocol the entries before the newest snapshot too, so that a peer needs no image for them. */
import type { WriteAheadLog } from '@quorate/storage';
import { type EpochRecord, isBuiltInAlgorithm } from '../../format/epoch.ts';
import type { Entry, RecoveredState } from '../../protocols/protocol.ts';
import type { NodeBudgets } from '../node-budgets.ts';
import type { Recovery } from '../snapshots/recover-state.ts';

/** The log is read once more for each group, so only so many small and so many large ones of a node get their entries. */
const groupsMax = 4;
const largePagesMin = 16_384;

export async function withHeldEntries(
  { state, recovered }: Pick<Recovery, 'state' | 'recovered'>,
  log: WriteAheadLog,
  group: number,
  { epoch, votingRole }: EpochRecord,
  keptBytes: number,
  { logReads }: NodeBudgets,
): Promise<RecoveredState> {
  // Another protocol may ignore `appliedIndex`, and would then accept a snapshot that is older than the state.
  const isKnown = votingRole === 'voter' && isBuiltInAlgorithm(epoch.algorithm);
  if (!isKnown || epoch.members.length === 1 || recovered.snapshot.reign === 0) return recovered;
  log.keepLast(keptBytes);
  if (++logReads[(state.pages?.count ?? 0) < largePagesMin ? 'small' : 'large'] > groupsMax) return recovered;
  // The replica works without these entries, so damage to them must not fail the start.
  const held = (await log.recoverHeld(group).catch(() => [])).find((one) => one.epoch === epoch.number);
  if (held === undefined) return recovered;
  const to = recovered.snapshot.index;
  const earlier: Entry[] = [];
  let bytes = 0;
  for (const entry of (held.entries as Entry[]).toReversed()) {
    if (entry.index > to) continue;
    if (entry.index !== to - earlier.length || (bytes > keptBytes && entry.index <= held.heldAbove.index))
      break;
    earlier.push(entry);
    bytes += entry.payload.byteLength;
  }
  // The protocol needs the reign of the entry before its first one.
  const before = to - earlier.length === held.heldAbove.index ? held.heldAbove : earlier.pop();
  if (before === undefined) return recovered;
  return {
    ...recovered,
    snapshot: { index: before.index, reign: before.reign } as RecoveredState['snapshot'],
    entries: [...earlier.reverse(), ...recovered.entries],
    appliedIndex: recovered.appliedIndex ?? to,
  };
}
