/**
 * The records of the log: everything a node has to remember, apart from snapshots.
 *
 * Each record names its group and epoch. Replayed in the order in which they were written, they give the hard state,
 * the snapshot position and the entries of every (group, epoch).
 */

/** One entry of a group's log. An empty payload is a no-op. The log and the protocols do not look into the payload. */
export interface LogEntry {
  /** Position in the log of its epoch; the first entry has 1. Raft: index. Paxos: slot. */
  readonly index: number;
  /** The reign under which the entry was last written. Raft: term. Paxos: the ballot at which it was accepted. */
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

/** Replaces the hard state, whose bytes belong to the protocol (such as vote and term, or the promised ballot). */
export interface HardStateRecord {
  readonly type: 'hard-state';
  readonly group: number;
  readonly epoch: number;
  readonly state: Uint8Array;
}

/**
 * Notes a durable snapshot of everything up to `index`. A lower index than before does not move the position back,
 * because entries that were forgotten do not return. `replaces` says which entries are forgotten:
 *
 * - `earlier-snapshot`: the snapshot was taken from this log. The entries since the previous snapshot are kept: that
 *   one and they give the same state if the new one is damaged. Older entries are forgotten.
 * - `prefix`: the snapshot came from another node. All entries up to `index` are forgotten, because they may differ
 *   from it.
 * - `log`: the entries above `index` are forgotten too, because they conflicted with it.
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
 * Removes everything of the group in `epoch` and earlier epochs. Epoch 0 is never forgotten, because a group keeps
 * there what outlives its epochs. No later record may name a forgotten epoch; the log checks that, also after a
 * restart.
 */
export interface ForgetRecord {
  readonly type: 'forget';
  readonly group: number;
  /** At least 1. */
  readonly epoch: number;
}

/**
 * Removes everything of the group, also epoch 0 and which epochs were forgotten. Later records begin the group anew, in
 * any epoch.
 */
export interface DropRecord {
  readonly type: 'drop';
  readonly group: number;
  readonly epoch: 0;
}

/**
 * Replaces the mark of the group in `epoch`: the hash that its state had when the entry at `index` was applied. Index 0
 * says that no earlier mark counts. A snapshot from another node removes the mark, for it replaces that state.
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

/** The snapshots that a log knows of. */
export interface SnapshotEnds {
  /** The newest snapshot. */
  readonly snapshot: SnapshotEnd;
  /**
   * Entries above this one are kept. It is the previous snapshot, or the newest one if that came from another node.
   * Invariant: heldAbove.index <= snapshot.index.
   */
  readonly heldAbove: SnapshotEnd;
}

/** For a log without snapshots. */
export const noSnapshots: SnapshotEnds = {
  snapshot: { index: 0, reign: 0 },
  heldAbove: { index: 0, reign: 0 },
};

/** What a replay found for one (group, epoch). */
export interface RecoveredLog extends SnapshotEnds {
  readonly group: number;
  readonly epoch: number;
  readonly hardState: Uint8Array | undefined;
  /** Entries above `heldAbove`, ascending. Those of Raft are contiguous, those of Multi-Paxos may have gaps. */
  readonly entries: readonly LogEntry[];
  /** The latest mark, if there is one. */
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
