/**
 * The write-ahead log: one per node, shared by all of its groups, with group commit.
 *
 * Records are encoded into a batch when they are appended. One commit is written at a time, with one `write` and one
 * `datasync`, and everything that is appended meanwhile goes into the next one. A message that promises something (a
 * vote, an acceptance) may be sent only from `onDurable`.
 */
import { nextTick } from 'node:process';
import {
  type Clock,
  CodedError,
  callApart,
  InvariantError,
  invariant,
  optionInvalid,
  type Timer,
} from '@quorate/core';
import { asDiskError } from '../disk/disk-error.ts';
import type { FileSystem } from '../disk/file-system.ts';
import type { Pinning } from './catalog.ts';
import { DiskRoom } from './disk-room.ts';
import { EpochFloors } from './epoch-floors.ts';
import { commitFrameBytes } from './frame.ts';
import { FrameBuffer } from './frame-buffer.ts';
import type { LogRecord, RecoveredLog } from './record.ts';
import { type RecoveryResult, recoverEntries, recoverLog, type TornTail } from './recovery.ts';
import { diskIdBytesMax, segmentHeaderBytes } from './segment.ts';
import { SegmentWriter } from './segment-writer.ts';

/** Options of {@link WriteAheadLog.open}. */
export interface WriteAheadLogOptions {
  readonly fileSystem: FileSystem;
  /** Created if it does not exist. Nothing else may write files there that are named like segments. */
  readonly directory: string;
  /** With `defer` alone the log never waits for room on the disk, and records its end only when it is closed. */
  readonly clock: LogClock;
  /**
   * The size that segments grow to, 1 KiB to 1 GiB. Default 64 MiB. The first one has at most 4 MiB, so that a node
   * starts at once, and a commit that is larger than a segment gets a larger one.
   */
  readonly segmentBytes?: number;
  /**
   * How many segments behind the present one an idle group may keep; 1 or more, default 4. Beyond that its entries are
   * copied forward, once half of the log is no longer needed.
   */
  readonly pinnedSegmentsMax?: number;
  /** Identifies the disk, at most 64 bytes of UTF-8. A log that was made under another id is refused. Default ''. */
  readonly diskId?: string;
  /**
   * Leaves the entries that are in the newest snapshot out of `recovered`. {@link WriteAheadLog.recoverHeld} returns
   * them if that snapshot is damaged. Default false.
   */
  readonly omitSnapshotted?: boolean;
  /** The directory has held a log, so a missing one is ERR_LOG_CORRUPT. Default false. */
  readonly mustExist?: boolean;
  /** Called once when a write or a sync has failed. The log has stopped, and no `onDurable` follows. */
  readonly onFailure: (error: CodedError) => void;
  /**
   * Called each time the disk has no room for another segment; the log waits until there is some. Without this
   * callback, and while the log is being opened, a full disk is a failure.
   */
  readonly onFull?: (error: CodedError) => void;
  /** Called after each commit, with the time that its write and sync took. */
  readonly onSynced?: ((durationMs: number) => void) | undefined;
}

/** The part of a clock that a log needs. */
export type LogClock = Pick<Clock, 'defer'> & Partial<Pick<Clock, 'after' | 'nowMs'>>;

/** Gives a record, or none, when a sync is about to begin. `isLast`: the log is idle or closing, so none may follow. */
export type LateRecord = (isLast: boolean) => LogRecord | undefined;

/** The state of a log at one moment. */
export interface WriteAheadLogStatus {
  /** Segment files in use. */
  readonly segments: number;
  /** Bytes written and synced since the log was opened, without the zeroes of prepared segments. */
  readonly syncedBytes: number;
  /** Commits since the log was opened. */
  readonly groupCommits: number;
  /** Bytes that were appended and are not durable yet. */
  readonly pendingBytes: number;
  /** Bytes of entries that were copied forward since the log was opened; not part of `syncedBytes`. */
  readonly copiedBytes: number;
  /** The log whose entries keep the oldest segments. A snapshot of its group would free them. */
  readonly pinnedBy: Pinning | undefined;
  /** Why the log has stopped, if it has. */
  readonly failure: CodedError | undefined;
}

interface OpenedParts {
  readonly writer: SegmentWriter;
  readonly room: DiskRoom;
  readonly recovered: readonly RecoveredLog[];
  readonly recoverHeld: (group: number) => Promise<readonly RecoveredLog[]>;
}

/** Records that are written together. */
interface Batch {
  readonly frames: FrameBuffer;
  readonly records: LogRecord[];
  readonly onDurable: (() => void)[];
}

const segmentBytesDefault = 64 * 1024 * 1024;
const pinnedSegmentsMaxDefault = 4;
/** A batch of this size takes no further append, and neither does one that fills this part of a segment. */
const batchBytesMax = 4 * 1024 * 1024;
const batchPartMax = 1 / 4;
/** Batches that are kept for reuse: one is written while another is filled. */
const spareBatchesMax = 2;
/** How long there has to be no commit before the log records that the last one was synced. */
const idleMsMin = 500;
/** On a slow disk it waits for this many commit durations, because a new commit has to wait for the record. */
const idlePerCommit = 10;
/** Node runs no timer while a port has messages, so a disk that answers quickly could hold up the event loop. */
const atOnceInRowMax = 16;
const resolved = Promise.resolve();

/** The log of a node, for all its groups. The caller has to hold the lock of the directory. */
export class WriteAheadLog {
  #recovered: readonly RecoveredLog[];
  readonly #recoverHeld: (group: number) => Promise<readonly RecoveredLog[]>;
  /** The torn commit that was removed when the log was opened, if there was one. */
  readonly torn: TornTail | undefined;
  readonly #floors = new EpochFloors();
  readonly #writer: SegmentWriter;
  readonly #room: DiskRoom;
  readonly #path: string;
  readonly #batchBytesMax: number;
  readonly #clock: LogClock;
  readonly #onFailure: (error: CodedError) => void;
  readonly #onSynced: WriteAheadLogOptions['onSynced'];
  readonly #queue: Batch[] = [];
  readonly #spare: Batch[] = [];
  readonly #late = new Set<LateRecord>();
  #inFlight: Batch | undefined;
  /** The latest write to the segments. */
  #writing: Promise<unknown> | undefined;
  /** Set while `recoverHeld` reads the segments, or waits to. */
  #reading: Promise<void> | undefined;
  #isWoken = false;
  /** Whether the last commit had a single append, and none came meanwhile. */
  #isAlone = false;
  /** Commits that have begun at once since one has waited for the next turn. */
  #atOnceInRow = 0;
  #onIdle: (() => void) | undefined;
  #commitMs = 0;
  #inFlightSinceMs = 0;
  #idleTimer: Timer | undefined;
  /** Whether there was a commit since the timer was set. */
  #hasCommitted = false;
  /** Whether the log records that its last commit was synced. */
  #isMarked = false;
  #closed: Promise<void> | undefined;
  #failure: CodedError | undefined;
  #syncedBytes = 0;
  #groupCommits = 0;

  /**
   * Recovers the log in the directory, or begins one, and records that all of it is synced.
   * @throws ERR_LOG_CORRUPT damage that is not a torn tail, with `details.path` and `details.position`;
   *   ERR_FOREIGN_DATA it was made under another disk id or format; ERR_DISK_FULL, ERR_DISK_FAILED; ERR_OPTION_INVALID
   */
  static async open(options: WriteAheadLogOptions): Promise<WriteAheadLog> {
    const { fileSystem, directory, diskId = '', segmentBytes = segmentBytesDefault } = options;
    const { pinnedSegmentsMax = pinnedSegmentsMaxDefault } = options;
    if (!Number.isSafeInteger(segmentBytes) || segmentBytes < 1024 || segmentBytes > 2 ** 30) {
      throw optionInvalid('segmentBytes', segmentBytes, 'a whole number of bytes from 1 KiB to 1 GiB');
    }
    if (!Number.isSafeInteger(pinnedSegmentsMax) || pinnedSegmentsMax < 1) {
      throw optionInvalid('pinnedSegmentsMax', pinnedSegmentsMax, 'a whole number of at least 1');
    }
    if (Buffer.byteLength(diskId) > diskIdBytesMax || diskId.includes('\0')) {
      throw optionInvalid('diskId', diskId, `at most ${diskIdBytesMax} bytes of UTF-8, none of them zero`);
    }
    const place = { fileSystem, directory, diskId };
    await fileSystem.makeDirectory(directory);
    const recovery = await recoverLog(place);
    if (options.mustExist === true && recovery.tail === undefined) {
      const details = { path: directory, position: 0 };
      throw new CodedError('ERR_LOG_CORRUPT', `${directory} has held a log, which is gone`, details);
    }
    const room = new DiskRoom(options.clock, options.onFull);
    const writer = new SegmentWriter(place, { segmentBytes, pinnedSegmentsMax }, room, recovery);
    const { catalog } = recovery;
    const recoverHeld = (group: number): Promise<readonly RecoveredLog[]> =>
      recoverEntries(place, catalog, writer.segmentEnds, { group, above: 'heldAbove' });
    let recovered: readonly RecoveredLog[];
    try {
      const above = options.omitSnapshotted === true ? 'snapshot' : 'heldAbove';
      const oldest = catalog.oldestAbove(above);
      const segments = recovery.segments.filter(({ sequence }) => sequence >= oldest);
      recovered = await recoverEntries(place, catalog, segments, { above });
      await writer.commit(newBatch());
    } catch (error) {
      await writer.close().catch(() => undefined);
      throw error;
    }
    room.allowWaiting();
    return new WriteAheadLog(options, { writer, room, recovered, recoverHeld }, recovery);
  }

  private constructor(
    options: WriteAheadLogOptions,
    { writer, room, recovered, recoverHeld }: OpenedParts,
    recovery: RecoveryResult,
  ) {
    this.#recovered = recovered;
    this.#recoverHeld = recoverHeld;
    this.torn = recovery.torn;
    for (const forgotten of recovery.catalog.forgotten()) this.#floors.raise(forgotten);
    this.#writer = writer;
    this.#room = room;
    this.#path = options.directory;
    const segmentBytes = options.segmentBytes ?? segmentBytesDefault;
    this.#batchBytesMax = Math.min(batchBytesMax, segmentBytes * batchPartMax);
    this.#clock = options.clock;
    this.#onFailure = options.onFailure;
    this.#onSynced = options.onSynced;
    this.#markWhenIdle();
  }

  /** The content of the log when it was opened, one for each (group, epoch), sorted. */
  get recovered(): readonly RecoveredLog[] {
    return this.#recovered;
  }

  /**
   * The same as {@link WriteAheadLog.recovered} for one group, with all entries that the log holds. They are read from
   * the disk, so call this before anything is appended for that group. The commits of other groups wait meanwhile.
   * @throws ERR_LOG_CORRUPT, ERR_DISK_FAILED
   */
  recoverHeld(group: number): Promise<readonly RecoveredLog[]> {
    // A commit may remove the segments that are being read.
    const read = Promise.allSettled([this.#writing, this.#reading]).then(() => this.#recoverHeld(group));
    const reading = Promise.allSettled([read]).then(() => {
      if (this.#reading === reading) this.#reading = undefined;
    });
    this.#reading = reading;
    return read;
  }

  /**
   * Frees the recovered entries, which would otherwise stay in memory while the log is open.
   * @param isOfNoUse chooses the groups; default: all
   */
  forgetRecovered(isOfNoUse: (group: number) => boolean = () => true): void {
    this.#recovered = this.#recovered.filter(({ group }) => !isOfNoUse(group));
  }

  /**
   * Appends the records in order. `onDurable` is called once they, and everything appended before, survive a power
   * failure, in the order of the appends. It is never called if the log has failed or was closed. The records and their
   * bytes must not change until then. After a crash there are all records of one call or none. Without records it only
   * waits for what was appended before.
   */
  append(records: readonly LogRecord[], onDurable: () => void): void {
    if (this.#failure !== undefined || this.#closed !== undefined) return;
    if (records.length === 0) {
      this.#afterEarlier(onDurable);
      return;
    }
    this.#checkEpochs(records);
    const batch = this.#batchToFill();
    for (const record of records) {
      batch.frames.addRecord(record);
      batch.records.push(record);
    }
    batch.onDurable.push(onDurable);
    this.#wake();
  }

  /**
   * Asks `late` for a record, once, when the log syncs anyway: for a commit, to record that it is idle, or to close. The
   * record stands behind everything that was appended until then.
   */
  appendWithNextSync(late: LateRecord): void {
    this.#late.add(late);
  }

  /**
   * Waits until everything appended is durable or the log has failed, records that its end is synced, so that later
   * damage is recognised, and closes the files. It waits for a disk that hangs, but not for a full one.
   */
  close(): Promise<void> {
    this.#closed ??= this.#shutDown();
    return this.#closed;
  }

  /** How long the commit that is being written has taken so far; 0 if there is none. */
  get writingForMs(): number {
    return this.#inFlight === undefined ? 0 : (this.#clock.nowMs?.() ?? 0) - this.#inFlightSinceMs;
  }

  get status(): WriteAheadLogStatus {
    const batches = this.#inFlight === undefined ? this.#queue : [this.#inFlight, ...this.#queue];
    return {
      segments: this.#writer.segments,
      syncedBytes: this.#syncedBytes,
      groupCommits: this.#groupCommits,
      pendingBytes: batches.reduce((bytes, { frames }) => bytes + frames.length, 0),
      copiedBytes: this.#writer.copiedBytes,
      pinnedBy: this.#writer.pinnedBy,
      failure: this.#failure,
    };
  }

  /** A record for a forgotten epoch might return at a restart or not, depending on the segments that are left. */
  #checkEpochs(records: readonly LogRecord[]): void {
    for (const record of records) {
      if (record.type === 'forget') this.#floors.raise(record);
      else if (record.type === 'drop') this.#floors.drop(record.group);
      else {
        invariant(
          !this.#floors.isForgotten(record),
          `epoch ${record.epoch} of group ${record.group} was forgotten: no record may name it`,
        );
      }
    }
  }

  #addLateRecords(batch: Batch, isLast: boolean): void {
    const asked = [...this.#late];
    this.#late.clear();
    for (const late of asked) {
      const record = late(isLast);
      if (record === undefined) continue;
      this.#checkEpochs([record]);
      batch.frames.addRecord(record);
      batch.records.push(record);
    }
  }

  #batchToFill(): Batch {
    const last = this.#queue.at(-1);
    if (last !== undefined && last.frames.length < this.#batchBytesMax) return last;
    const batch = this.#spare.pop() ?? newBatch();
    this.#queue.push(batch);
    return batch;
  }

  #afterEarlier(onDurable: () => void): void {
    const earlier = this.#queue.at(-1) ?? this.#inFlight;
    if (earlier !== undefined) earlier.onDurable.push(onDurable);
    else {
      // The next commit has to begin after this callback, or its own might come first.
      this.#isAlone = false;
      this.#clock.defer(() => {
        if (this.#failure === undefined) callBack(onDurable);
      });
    }
  }

  /** Called after each commit. The record is an empty batch, so that it and the commits wait for each other. */
  #markWhenIdle(): void {
    this.#isMarked = false;
    this.#hasCommitted = true;
    if (this.#idleTimer !== undefined) return;
    this.#hasCommitted = false;
    const idleMs = Math.max(idleMsMin, idlePerCommit * this.#commitMs);
    this.#idleTimer = this.#clock.after?.(idleMs, () => {
      this.#idleTimer = undefined;
      if (this.#hasCommitted) this.#markWhenIdle();
      else if (this.#inFlight === undefined && this.#queue.length === 0) {
        this.#batchToFill();
        this.#wake();
      }
    });
  }

  /**
   * Begins the next commit, unless one is being written. It waits for the messages of this turn, which may append too,
   * except while appends come one at a time.
   */
  #wake(): void {
    if (this.#isWoken || this.#inFlight !== undefined) return;
    this.#isWoken = true;
    const isAtOnce = this.#isAlone && this.#atOnceInRow < atOnceInRowMax;
    this.#atOnceInRow = isAtOnce ? this.#atOnceInRow + 1 : 0;
    if (isAtOnce) void resolved.then(this.#begin);
    else this.#clock.defer(this.#begin);
  }

  readonly #begin = (): void => {
    this.#isWoken = false;
    this.#commitNext().catch(throwInLaterTurn);
  };

  async #commitNext(): Promise<void> {
    const batch = this.#queue.shift();
    invariant(
      batch !== undefined && this.#inFlight === undefined,
      'one commit at a time, never an empty one',
    );
    this.#inFlight = batch;
    this.#inFlightSinceMs = this.#clock.nowMs?.() ?? 0;
    const isIdle = batch.records.length === 0;
    if (this.#late.size > 0) this.#addLateRecords(this.#queue.at(-1) ?? batch, isIdle);
    while (this.#reading !== undefined) await this.#reading;
    try {
      if (isIdle) {
        this.#writing = this.#mark(batch);
        await this.#writing;
      } else {
        const beganMs = this.#clock.nowMs?.() ?? 0;
        const writing = this.#writer.commit(batch);
        this.#writing = writing;
        this.#committed(await writing, beganMs);
      }
    } catch (error) {
      this.#fail(error);
      return;
    }
    // `inFlight` is still set while the callbacks run, so that an append without records in one of them waits for the
    // others.
    const { onDurable } = batch;
    for (let at = 0; at < onDurable.length; at++) callBack(onDurable[at] as () => void);
    this.#inFlight = undefined;
    // A disk in memory answers within the turn, so commits that follow each other would keep the event loop from running.
    this.#isAlone = onDurable.length === 1 && this.#queue.length === 0 && this.#writer.isOnAnotherThread;
    this.#recycle(batch);
    if (this.#queue.length > 0) this.#wake();
    else this.#onIdle?.();
  }

  #committed(bytes: number, beganMs: number): void {
    this.#syncedBytes += bytes;
    this.#commitMs = (this.#clock.nowMs?.() ?? 0) - beganMs;
    this.#groupCommits++;
    this.#onSynced?.(this.#commitMs);
    this.#markWhenIdle();
  }

  async #mark(batch?: Batch): Promise<void> {
    this.#isMarked = await this.#writer.markSynced(batch?.records.length === 0 ? undefined : batch);
  }

  #recycle(batch: Batch): void {
    if (this.#spare.length >= spareBatchesMax) return;
    batch.records.length = 0;
    batch.onDurable.length = 0;
    batch.frames.clear();
    batch.frames.addCommit();
    this.#spare.push(batch);
  }

  /**
   * Ends the log for good after a failed write or sync. The operating system may have dropped the unsynced data and
   * report the next sync as a success, so another attempt could acknowledge what is not on the disk.
   */
  #fail(error: unknown): void {
    if (error instanceof InvariantError) throw error;
    this.#failure = asDiskError(error, 'commit', this.#path);
    this.#inFlight = undefined;
    this.#queue.length = 0;
    this.#idleTimer?.cancel();
    const failure = this.#failure;
    callBack(() => this.#onFailure(failure));
    this.#onIdle?.();
  }

  async #shutDown(): Promise<void> {
    this.#room.endWaiting();
    if (this.#inFlight !== undefined || this.#queue.length > 0) {
      await new Promise<void>((resolve) => {
        this.#onIdle = resolve;
      });
    }
    this.#idleTimer?.cancel();
    try {
      if (this.#failure === undefined && this.#groupCommits > 0) {
        const last = newBatch();
        this.#addLateRecords(last, true);
        await this.#writer.commit(last);
      }
      if (this.#failure === undefined && !this.#isMarked) await this.#mark();
    } catch (error) {
      this.#fail(error);
    }
    await this.#writer.close().catch(() => undefined);
  }
}

/**
 * Runs a callback, in which the protocol works. A broken invariant is thrown at once, because nothing may go on after
 * it. Any other error is thrown in a later turn.
 */
function callBack(callback: () => void): void {
  try {
    callback();
  } catch (error) {
    if (error instanceof InvariantError) throw error;
    callApart(() => {
      throw error;
    });
  }
}

/** The thread would survive a rejection, but must not survive a broken invariant. */
function throwInLaterTurn(error: unknown): void {
  nextTick(() => {
    throw error;
  });
}

function newBatch(): Batch {
  const frames = new FrameBuffer();
  frames.addCommit();
  invariant(frames.length === commitFrameBytes && frames.length < segmentHeaderBytes, 'a batch begins so');
  return { frames, records: [], onDurable: [] };
}
