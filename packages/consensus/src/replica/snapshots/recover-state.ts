/**
 * Rebuilds the state of a replica after a restart, from its newest snapshot and the entries that are certainly committed.
 *
 * The entries of an earlier epoch are committed up to its STOP, so they are applied before the present protocol starts.
 * So are those up to the latest mark, which were applied before, and have to give the state that they gave then.
 * If the newest snapshot is damaged, the one before and the entries since then give the same state, and the damaged
 * file is written anew from that.
 */
import { type Clock, hasCode, invariant, type NodeId } from '@quorate/core';
import type {
  RecoveredLog,
  SnapshotStore,
  SnapshotWriter,
  StateHashRecord,
  WriteAheadLog,
} from '@quorate/storage';
import type { Entry, LogIndex, RecoveredState, Reign } from '../../protocol.ts';
import type { StateMachineDefinition } from '../../state-machine.ts';
import type { EpochRecord } from '../epoch.ts';
import { versionMissing } from '../machine-versions.ts';
import { weightOf } from '../payload.ts';
import { ReplicatedState } from '../replicated-state.ts';
import type { SessionLimits } from '../session-table.ts';
import { latestMark, requireMarkedState } from '../state-marks.ts';
import { basesOf, commitSnapshot, draftSnapshot, restoreSnapshot, type SnapshotPlace } from './state-file.ts';

/** How long the replay may hold the thread in one go: other groups of the node may be serving. */
const sliceMs = 5;

export interface Recovery {
  readonly state: ReplicatedState;
  /** The newest snapshot that the log names; it is whole, unless the state could not be saved again. */
  readonly restoredFrom: SnapshotPlace | undefined;
  /** The last entry that is in the state; undefined while it is blank. */
  readonly standsAt: SnapshotPlace | undefined;
  /** Payload bytes that were applied after the newest snapshot. */
  readonly replayedBytes: number;
  /** What the present epoch's protocol knew. */
  readonly recovered: RecoveredState;
}

/**
 * @throws CodedError ERR_LOG_CORRUPT, ERR_DISK_FAILED, ERR_DISK_FULL, ERR_FOREIGN_DATA, ERR_MODULE_INVALID,
 *   ERR_STATE_DIVERGED
 */
export async function recoverState(found: {
  readonly node: NodeId;
  /** Without one, the replay does not pause. */
  readonly clock?: Pick<Clock, 'nowMs' | 'defer'>;
  readonly group: number;
  readonly epochRecord: EpochRecord;
  readonly log: WriteAheadLog;
  readonly snapshots: SnapshotStore;
  readonly machine: StateMachineDefinition;
  readonly sessionLimits: SessionLimits;
  readonly countFrom?: number | undefined;
  readonly warn: (message: string, error: unknown) => void;
}): Promise<Recovery> {
  const { node, clock, group, epochRecord, log, warn } = found;
  const logs = byEpoch(log.recovered.filter((recovered) => recovered.group === group));
  const bases = basesOf(epochRecord, logs);
  invariant(bases.length > 0, 'the log says what the state is to be built on');
  const [newest] = bases;
  const { state, base, damage } = await restoreFirstWhole(bases, found);
  let standsAt = base;
  const held = damage === undefined ? logs : byEpoch(await log.recoverHeld(group));
  const mark = latestMark(logs.values());
  let replayedBytes = 0;
  let rebuilt: SnapshotWriter | undefined;
  let pauseAtMs = (clock?.nowMs() ?? 0) + sliceMs;
  for (const { epoch, entries } of stretchesUpTo(epochRecord, held, newest, mark)) {
    for (const entry of entries) {
      if (entry.index <= state.appliedIndex) continue;
      state.apply(entry);
      if (state.isMigrating) await state.migrate();
      standsAt = { epoch, index: entry.index, reign: entry.reign };
      if (entry.index > (newest?.index ?? 0)) replayedBytes += weightOf(entry.payload);
      if (mark !== undefined && isSamePlace(standsAt, mark)) {
        try {
          requireMarkedState(mark, { node, state, from: base?.index ?? 0 });
        } catch (error) {
          await rebuilt?.abort();
          throw error;
        }
      }
      if (clock !== undefined && clock.nowMs() >= pauseAtMs) {
        await new Promise<void>((resolve) => clock.defer(resolve));
        pauseAtMs = clock.nowMs() + sliceMs;
      }
      if (damage === undefined || newest === undefined || !isSamePlace(standsAt, newest)) continue;
      rebuilt = await rebuild(newest, state, found);
    }
  }
  if (rebuilt !== undefined) {
    // Only now, for the mark may have shown that the state is another one than the damaged file held.
    await commitSnapshot(rebuilt);
    warn('the newest snapshot was damaged, and was built anew from the one before and the log', damage);
  }
  for (const { epoch, end } of epochRecord.previousEpochs) {
    invariant(state.appliedIndex >= end, `epoch ${epoch} is held up to its end, ${end}`);
  }
  invariant(state.appliedIndex >= (newest?.index ?? 0), 'the state holds what the newest snapshot held');
  // It may be one epoch ahead: the snapshot holds the STOP, and the crash came before the next epoch record was durable.
  const isAhead = state.epoch.number === epochRecord.epoch.number + 1 && newest !== undefined;
  invariant(
    isAhead || state.epoch.number === epochRecord.epoch.number,
    'the state stands where the present epoch begins',
  );
  const stored = recoveredIn(logs.get(epochRecord.epoch.number));
  const isBeyond = standsAt?.epoch === epochRecord.epoch.number && standsAt.index > stored.snapshot.index;
  const recovered = isBeyond ? { ...stored, appliedIndex: state.appliedIndex } : stored;
  return { state, restoredFrom: newest, standsAt, replayedBytes, recovered };
}

/** Writes the damaged snapshot anew. If the state cannot be saved, the replica starts without: it has the state. */
async function rebuild(
  place: SnapshotPlace,
  state: ReplicatedState,
  { group, snapshots, warn }: Parameters<typeof recoverState>[0],
): Promise<SnapshotWriter | undefined> {
  try {
    return await draftSnapshot(snapshots, { group, ...place }, state.snapshot());
  } catch (error) {
    if (hasCode(error, 'ERR_DISK_FULL') || hasCode(error, 'ERR_DISK_FAILED')) throw error;
    warn('the newest snapshot is damaged, and could not be built anew', error);
    return undefined;
  }
}

function byEpoch(logs: readonly RecoveredLog[]): ReadonlyMap<number, RecoveredLog> {
  return new Map(logs.map((of) => [of.epoch, of]));
}

/** The state from the newest snapshot that is not damaged. */
async function restoreFirstWhole(
  bases: readonly (SnapshotPlace | undefined)[],
  found: Parameters<typeof recoverState>[0],
): Promise<{ state: ReplicatedState; base: SnapshotPlace | undefined; damage: unknown }> {
  const { node, group, epochRecord, snapshots, machine, sessionLimits } = found;
  const begin = epochRecord.previousEpochs.length === 0 ? epochRecord.epoch : firstEpoch(epochRecord);
  let damage: unknown;
  for (const base of bases) {
    const state = new ReplicatedState(machine, begin, sessionLimits, epochRecord.machineVersion);
    if (found.countFrom !== undefined) state.countFrom(found.countFrom);
    try {
      if (base !== undefined) await restoreSnapshot(snapshots, { group, ...base }, state);
      if (!state.versions.includes(state.version)) throw versionMissing(machine, state.version);
      state.claim(node);
      return { state, base, damage };
    } catch (error) {
      // What is older than a damaged snapshot may be of a version that the module has dropped since.
      const hasPresent = state.versions.includes(
        epochRecord.epoch.machineVersion ?? epochRecord.machineVersion,
      );
      if (damage !== undefined && hasPresent && hasCode(error, 'ERR_FOREIGN_DATA')) break;
      if (!hasCode(error, 'ERR_LOG_CORRUPT')) throw error;
      damage ??= error;
    }
  }
  throw damage;
}

/** The entries that are certainly committed: of an earlier epoch up to its STOP, of this one up to snapshot or mark. */
function stretchesUpTo(
  { epoch, previousEpochs }: EpochRecord,
  logs: ReadonlyMap<number, RecoveredLog>,
  newest: SnapshotPlace | undefined,
  mark: StateHashRecord | undefined,
): readonly { readonly epoch: number; readonly entries: readonly Entry[] }[] {
  const ends = [newest, mark].map((place) => (place?.epoch === epoch.number ? place.index : 0));
  return [...previousEpochs, { epoch: epoch.number, end: Math.max(...ends) }].map((stretch) => {
    const entries = (logs.get(stretch.epoch)?.entries ?? []) as readonly Entry[];
    return { epoch: stretch.epoch, entries: entries.filter(({ index }) => index <= stretch.end) };
  });
}

function isSamePlace(one: SnapshotPlace, other: { readonly epoch: number; readonly index: number }): boolean {
  return one.epoch === other.epoch && one.index === other.index;
}

/** The epoch in which the blank state begins. Its number suffices: the entries themselves say what comes next. */
function firstEpoch({ epoch, previousEpochs }: EpochRecord): EpochRecord['epoch'] {
  return {
    ...epoch,
    number: previousEpochs[0]?.epoch ?? epoch.number,
    base: 0 as LogIndex,
    designatedLeader: undefined,
    machineVersion: undefined,
  };
}

function recoveredIn(found: RecoveredLog | undefined): RecoveredState {
  if (found === undefined) {
    return { hardState: undefined, snapshot: { index: 0 as LogIndex, reign: 0 as Reign }, entries: [] };
  }
  const { hardState, snapshot, entries } = found;
  return {
    hardState,
    snapshot: { index: snapshot.index as LogIndex, reign: snapshot.reign as Reign },
    entries: (entries as readonly Entry[]).filter(({ index }) => index > snapshot.index),
  };
}
