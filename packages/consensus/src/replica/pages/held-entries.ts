/** After a restart, gives the protocol the entries before the newest snapshot too, so that a peer needs no image for them. */
import type { WriteAheadLog } from '@quorate/storage';
import { type EpochRecord, isBuiltInAlgorithm } from '../../format/epoch.ts';
import type { Entry, RecoveredState } from '../../protocol.ts';
import type { Recovery } from '../snapshots/recover-state.ts';

/** The log is read once more for each group, so only so many small and so many large ones of a node get their entries. */
const groupsMax = 4;
const largePagesMin = 16_384;
const counts = new WeakMap<WriteAheadLog, { small: number; large: number }>();

export async function withHeldEntries(
  { state, recovered }: Pick<Recovery, 'state' | 'recovered'>,
  log: WriteAheadLog,
  group: number,
  { epoch, votingRole }: EpochRecord,
): Promise<RecoveredState> {
  // Another protocol may ignore `appliedIndex`, and would then accept a snapshot that is older than the state.
  const isKnown = votingRole === 'voter' && isBuiltInAlgorithm(epoch.algorithm);
  if (!isKnown || epoch.members.length === 1 || recovered.snapshot.reign === 0) return recovered;
  const count = counts.get(log) ?? { small: 0, large: 0 };
  counts.set(log, count);
  if (++count[(state.pages?.count ?? 0) < largePagesMin ? 'small' : 'large'] > groupsMax) return recovered;
  // The replica works without these entries, so damage to them must not fail the start.
  const held = (await log.recoverHeld(group).catch(() => [])).find((one) => one.epoch === epoch.number);
  if (held === undefined) return recovered;
  const [from, to] = [held.heldAbove.index, recovered.snapshot.index];
  const earlier = held.entries.filter(({ index }) => index > from && index <= to);
  if (earlier.length !== to - from) return recovered;
  const entries = [...(earlier as Entry[]), ...recovered.entries];
  return {
    ...recovered,
    snapshot: held.heldAbove as RecoveredState['snapshot'],
    entries,
    appliedIndex: recovered.appliedIndex ?? to,
  };
}
