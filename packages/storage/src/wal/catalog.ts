/**
 * The catalog: knows in which segments the live entries of each log are, without keeping the entries. A log is named by
 * its group and epoch. The catalog gives the checkpoint at the head of a new segment, and tells which old segments are
 * still needed.
 */
import { assertNever } from '@quorate/core';
import { EpochFloors } from './epoch-floors.ts';
import { type Checkpoint, entryHeadBytes } from './frame-buffer.ts';
import { IndexRanges } from './index-ranges.ts';
import {
  endsAfter,
  type ForgetRecord,
  type LogEntry,
  type LogRecord,
  noSnapshots,
  type SnapshotEnd,
  type SnapshotEnds,
  type StateHashRecord,
} from './record.ts';

/** The live entries of one log in one segment, which no later record has replaced or forgotten. */
interface Extent {
  readonly sequence: number;
  readonly live: IndexRanges;
  /** All entries of this log that were written to the segment, live or not, and their bytes. */
  entries: number;
  bytes: number;
}

interface LogName {
  readonly group: number;
  readonly epoch: number;
}

interface CatalogLog extends LogName {
  hardState: Uint8Array | undefined;
  stateHash: StateHashRecord | undefined;
  ends: SnapshotEnds;
  /** Ascending by segment. Segments without a live entry are left out. */
  extents: Extent[];
}

/** The log whose entries prevent the oldest segment from being deleted, and the number of segments that it retains. */
export interface Pinning extends LogName {
  readonly segments: number;
}

export class Catalog {
  readonly #logs = new Map<number, Map<number, CatalogLog>>();
  readonly #floors = new EpochFloors();
  #mayFreeSegments = false;

  /** Takes a record that is written to segment `sequence`. */
  apply(record: LogRecord, sequence: number): void {
    if (record.type === 'forget') {
      this.#forget(record);
      return;
    }
    if (record.type === 'drop') {
      this.#drop(record.group);
      return;
    }
    const log = this.#log(record);
    switch (record.type) {
      case 'entries': {
        this.#write(log, record.entries, sequence);
        return;
      }
      case 'truncate':
        this.#cut(log, record.after);
        return;
      case 'hard-state':
        log.hardState = record.state.slice();
        return;
      case 'state-hash':
        log.stateHash = { ...record, hash: new Uint8Array(record.hash) };
        return;
      case 'snapshot':
        if (record.replaces !== 'earlier-snapshot') log.stateHash = undefined;
        log.ends = endsAfter(log.ends, record);
        this.#cut(log, record.replaces === 'log' ? 0 : Number.MAX_SAFE_INTEGER);
        return;
      default:
        assertNever(record, 'record of the log');
    }
  }

  /** Whether an earlier record has forgotten the epoch, so that no later one may name it. */
  isForgotten(of: LogName): boolean {
    return this.#floors.isForgotten(of);
  }

  /**
   * Takes a checkpoint. At the head of the oldest segment it is the initial state; at the head of a later one it has to
   * agree with the records before it.
   * @returns false when it does not
   */
  restore(checkpoint: Checkpoint, isOldest: boolean): boolean {
    if (this.isForgotten(checkpoint)) return false;
    const log = this.#log(checkpoint);
    const { hardState, snapshot, heldAbove, lastIndex } = checkpoint;
    if (!isOldest) {
      const isSameState =
        Buffer.compare(log.hardState ?? Buffer.alloc(0), hardState ?? Buffer.alloc(0)) === 0;
      const { ends } = log;
      const isSameEnd = isSame(ends.snapshot, snapshot) && isSame(ends.heldAbove, heldAbove);
      return isSameState && isSameEnd && lastIndexOf(log) <= lastIndex;
    }
    log.hardState = hardState?.slice();
    log.ends = { snapshot, heldAbove };
    return true;
  }

  /** The state of each log, sorted by group and epoch. */
  checkpoints(): readonly Checkpoint[] {
    return this.#all()
      .map((log) => ({
        group: log.group,
        epoch: log.epoch,
        hardState: log.hardState,
        ...log.ends,
        lastIndex: lastIndexOf(log),
      }))
      .sort((a, b) => a.group - b.group || a.epoch - b.epoch);
  }

  /** Any one of the logs; undefined while there is none. */
  get someLog(): LogName | undefined {
    return this.#all()[0];
  }

  /** The forgotten epochs as one record for each group, sorted by group. */
  forgotten(): readonly ForgetRecord[] {
    return this.#floors.records();
  }

  /** The latest mark of each log that has one. Every segment repeats them, so a mark keeps no segment. */
  stateHashes(): readonly StateHashRecord[] {
    return this.#all().flatMap(({ stateHash }) => stateHash ?? []);
  }

  stateHashOf({ group, epoch }: LogName): StateHashRecord | undefined {
    return this.#logs.get(group)?.get(epoch)?.stateHash;
  }

  /** True once after something was forgotten, because only then {@link oldestNeeded} may have grown. */
  takeMayFreeSegments(): boolean {
    const may = this.#mayFreeSegments;
    this.#mayFreeSegments = false;
    return may;
  }

  /** The oldest segment with a live entry; `active` when there is none. */
  oldestNeeded(active: number): number {
    return active - (this.pinning(active)?.segments ?? 0);
  }

  /** The log that keeps the oldest segment; undefined when all live entries are in the segment `active`. */
  pinning(active: number): Pinning | undefined {
    let oldest: Pinning | undefined;
    for (const { group, epoch, extents } of this.#all()) {
      const segments = active - (extents[0]?.sequence ?? active);
      if (segments > (oldest?.segments ?? 0)) oldest = { group, epoch, segments };
    }
    return oldest;
  }

  /** The oldest segment with a live entry above that snapshot of its log; infinite when there is none. */
  oldestAbove(snapshot: keyof SnapshotEnds): number {
    let oldest = Number.POSITIVE_INFINITY;
    for (const { ends, extents } of this.#all()) {
      const first = extents.find(({ live }) => live.highest > ends[snapshot].index);
      if (first !== undefined) oldest = Math.min(oldest, first.sequence);
    }
    return oldest;
  }

  /** The logs that have a live entry in the segment. */
  logsIn(sequence: number): readonly LogName[] {
    return this.#all().filter(({ extents }) => extents.some((extent) => extent.sequence === sequence));
  }

  /** The live entries of one log in the segment; undefined when there are none. */
  liveIn(sequence: number, { group, epoch }: LogName): IndexRanges | undefined {
    const log = this.#logs.get(group)?.get(epoch);
    return log?.extents.find((extent) => extent.sequence === sequence)?.live;
  }

  /** Approximate bytes of all live entries: for each segment, the share of its entries that is live. */
  liveBytes(): number {
    let total = 0;
    for (const { extents } of this.#all()) {
      for (const { live, entries, bytes } of extents) total += (bytes * live.count) / entries;
    }
    return total;
  }

  #write(log: CatalogLog, entries: readonly LogEntry[], sequence: number): void {
    let extent = log.extents.at(-1);
    if (extent?.sequence !== sequence) {
      extent = { sequence, live: new IndexRanges(), entries: 0, bytes: 0 };
      log.extents.push(extent);
    }
    for (let at = 0; at < entries.length; ) {
      const first = entries[at]?.index ?? 0;
      let last = first - 1;
      for (; entries[at]?.index === last + 1; at++) {
        last++;
        extent.entries++;
        extent.bytes += entryHeadBytes + (entries[at]?.payload.byteLength ?? 0);
      }
      for (const other of log.extents) if (other !== extent) other.live.remove(first, last);
      extent.live.add(first, last);
    }
    // Entries that both snapshots hold are never needed again.
    extent.live.remove(0, log.ends.heldAbove.index);
    this.#dropEmpty(log);
  }

  #dropEmpty(log: CatalogLog): void {
    if (log.extents.every(({ live }) => live.count > 0)) return;
    log.extents = log.extents.filter(({ live }) => live.count > 0);
    this.#mayFreeSegments = true;
  }

  #forget(record: ForgetRecord): void {
    this.#floors.raise(record);
    const epochs = this.#logs.get(record.group);
    for (const epoch of epochs?.keys() ?? []) {
      if (this.#floors.isForgotten({ group: record.group, epoch })) epochs?.delete(epoch);
    }
    this.#mayFreeSegments = true;
  }

  #drop(group: number): void {
    this.#floors.drop(group);
    this.#logs.delete(group);
    this.#mayFreeSegments = true;
  }

  #all(): CatalogLog[] {
    return [...this.#logs.values()].flatMap((epochs) => [...epochs.values()]);
  }

  #log(of: LogName): CatalogLog {
    let epochs = this.#logs.get(of.group);
    if (epochs === undefined) {
      epochs = new Map();
      this.#logs.set(of.group, epochs);
    }
    let log = epochs.get(of.epoch);
    if (log === undefined) {
      const { group, epoch } = of;
      log = { group, epoch, hardState: undefined, stateHash: undefined, ends: noSnapshots, extents: [] };
      epochs.set(of.epoch, log);
    }
    return log;
  }

  /** Forgets the entries above `after`, and those that no snapshot needs. */
  #cut(log: CatalogLog, after: number): void {
    for (const { live } of log.extents) {
      live.remove(after + 1, Number.MAX_SAFE_INTEGER);
      live.remove(0, log.ends.heldAbove.index);
    }
    this.#dropEmpty(log);
  }
}

function lastIndexOf({ extents }: CatalogLog): number {
  return extents.reduce((highest, { live }) => Math.max(highest, live.highest), 0);
}

function isSame(one: SnapshotEnd, other: SnapshotEnd): boolean {
  return one.index === other.index && one.reign === other.reign;
}
