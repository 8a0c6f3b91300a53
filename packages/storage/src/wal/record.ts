/**
 * The records of the log: everything a node has to remember, apart from snapshots.
 *
 * Each record names its group and epoch. Replayed in the order in which they were written, they give the hard state,
 * the snapshot position and the entries of every (group, epoch).
 */

/** An entry of a group's log. The payload is opaque to the log and the protocols. An empty payload is a no-op. */
export interface LogEntry {
  /** The position in the log, counted from 1. Raft calls it the index, and Paxos the slot. */
  readonly index: number;
  /** The Raft term of the entry, or the Paxos ballot in which it was last accepted. */
  readonly reign: number;
  /** The proposing leader's wall clock, milliseconds since 1970; 0 in a no-op. */
  readonly timeMs: number;
  readonly payload: Uint8Array;
}

/** Writes entries and replaces earlier ones at the same indexes. They are in ascending order and may have gaps. */
export interface EntriesRecord {
  readonly type: 'entries';
  readonly group: number;
  readonly epoch: number;
  readonly entries: readonly LogEntry[];
}

/** Removes every entry above `after`. */
export interface TruncateRecord {
  readonly type: 'truncate';
  readonly group: number;
  readonly epoch: number;
  readonly after: number;
}

/** Replaces the hard state: the protocol's opaque durable state, such as its term and vote or its promised ballot. */
export interface HardStateRecord {
  readonly type: 'hard-state';
  readonly group: number;
  readonly epoch: number;
  readonly state: Uint8Array;
}

/**
 * Records a durable snapshot of all entries up to `index`. An index lower than the previous one does not move the
 * position back, because discarded entries cannot return. `replaces` selects the entries to discard:
 *
 * - `earlier-snapshot`: the snapshot was taken from this log. Entries up to the previous snapshot are discarded.
 *   Later ones are kept, so that the state can be rebuilt if the new snapshot is damaged.
 * - `prefix`: the snapshot came from another node. All entries up to `index` are discarded, because they may differ
 *   from it.
 * - `log`: the entries after `index` are discarded too, because they conflict with the snapshot.
 */
export interface SnapshotRecord {
  readonly type: 'snapshot';
  readonly group: number;
  readonly epoch: number;
  readonly index: number;
  readonly reign: number;
  readonly replaces: 'earlier-snapshot' | 'prefix' | 'log';
}

/**
 * Removes the group's data in `epoch` and all earlier epochs except epoch 0, where a group keeps data that outlives
 * its epochs. No later record may refer to a removed epoch; the log enforces this across restarts.
 */
export interface ForgetRecord {
  readonly type: 'forget';
  readonly group: number;
  /** At least 1. */
  readonly epoch: number;
}

/**
 * Removes all of a group's data, including epoch 0 and the record of removed epochs. Later records can recreate the
 * group in any epoch.
 */
export interface DropRecord {
  readonly type: 'drop';
  readonly group: number;
  readonly epoch: 0;
}

/**
 * Replaces the group's state mark in `epoch`: the hash of its state after the entry at `index` was applied. Index 0
 * revokes earlier marks. A snapshot from another node also removes the mark, because it replaces the state.
 */
export interface StateHashRecord {
  readonly type: 'state-hash';
  readonly group: number;
  readonly epoch: number;
  readonly index: number;
  readonly hash: Uint8Array;
}

/** Everything that can be appended to a log. */
export type LogRecord =
  | EntriesRecord
  | TruncateRecord
  | HardStateRecord
  | SnapshotRecord
  | ForgetRecord
  | DropRecord
  | StateHashRecord;

/** The last entry in a snapshot; index 0 and reign 0 when there is none. */
export interface SnapshotEnd {
  readonly index: number;
  readonly reign: number;
}

/** The snapshot positions that a log has recorded. */
export interface SnapshotEnds {
  /** The newest snapshot. */
  readonly snapshot: SnapshotEnd;
  /**
   * The position after which entries are kept: the previous snapshot, or the newest one if that came from another
   * node. `heldAbove.index` never exceeds `snapshot.index`.
   */
  readonly heldAbove: SnapshotEnd;
}

/** The {@link SnapshotEnds} of a log that has no snapshots. */
export const noSnapshots: SnapshotEnds = {
  snapshot: { index: 0, reign: 0 },
  heldAbove: { index: 0, reign: 0 },
};

/** The recovered state of one group in one epoch. */
export interface RecoveredLog extends SnapshotEnds {
  readonly group: number;
  readonly epoch: number;
  readonly hardState: Uint8Array | undefined;
  /**
   * The entries after `heldAbove`, in ascending order. They are contiguous in Raft, and may have gaps in Multi-Paxos.
   */
  readonly entries: readonly LogEntry[];
  /** The latest state mark, if there is one. */
  readonly stateHash?: StateHashRecord;
}

/** The snapshots of a log after `record`. */
export function endsAfter(
  present: SnapshotEnds,
  record: SnapshotEnd & Pick<SnapshotRecord, 'replaces'>,
): SnapshotEnds {
  const { index, reign, replaces } = record;
  const snapshot = index >= present.snapshot.index ? { index, reign } : present.snapshot;
  if (replaces !== 'earlier-snapshot') return { snapshot, heldAbove: snapshot };
  return { snapshot, heldAbove: index > present.snapshot.index ? present.snapshot : present.heldAbove };
}
