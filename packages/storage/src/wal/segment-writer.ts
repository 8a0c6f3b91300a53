/**
 * The segment writer: writes the commits of the log, begins new segments, and removes those that nobody needs.
 *
 * It writes one commit at a time. When {@link SegmentWriter.commit} resolves, the commit survives a power failure. When
 * it rejects, nothing is known about the commit, and the writer must not be used again.
 */

import { writeDurably } from '../disk/file-system.ts';
import { missingFiles } from '../disk/missing-files.ts';
import type { Catalog, Pinning } from './catalog.ts';
import { type DiskRoom, isDiskFull } from './disk-room.ts';
import { ForwardCopy } from './forward-copy.ts';
import { commitFrameBytes, segmentSeed } from './frame.ts';
import { type Checkpoint, FrameBuffer } from './frame-buffer.ts';
import type { LogRecord } from './record.ts';
import type { RecoveryResult } from './recovery.ts';
import {
  encodeSegmentHeader,
  type Segment,
  type SegmentHeader,
  type SegmentPlace,
  segmentHeaderBytes,
  segmentPath,
  segmentSize,
} from './segment.ts';
import { SegmentPreparation } from './segment-preparation.ts';

/** The next segment is prepared while the present one fills from this part of its size to the other. */
const prepareFromPart = 1 / 4;
const preparedAtPart = 3 / 4;
/** A disk or file system that loses data seldom loses more than a page at once. */
const pageBytes = 4096;

export interface Commit {
  /** A commit frame, which is filled in here, and then the frames of the records. */
  readonly frames: FrameBuffer;
  readonly records: readonly LogRecord[];
}

export interface SegmentSizes {
  /** The size that segments grow to. */
  readonly segmentBytes: number;
  /** How many segments may be kept behind the active one before their entries are copied forward. */
  readonly pinnedSegmentsMax: number;
}

export class SegmentWriter {
  readonly #place: SegmentPlace;
  readonly #sizes: SegmentSizes;
  readonly #catalog: Catalog;
  readonly #room: DiskRoom;
  #active: Segment | undefined;
  /** The header of the active segment. */
  #header: SegmentHeader | undefined;
  /** The header of the previous segment. */
  #headerBefore: SegmentHeader | undefined;
  /** Where the next commit goes in the active segment. Everything before it is synced. */
  #position: number;
  /** Where the last commit with records ends in the active segment. */
  #saidUpTo: number;
  /** Where the last commit of the active segment begins. */
  #lastCommit: number;
  #next: SegmentPreparation | undefined;
  #oldestOnDisk: number;
  /** The oldest segment that must exist. Each commit records it. */
  #oldestNeeded: number;
  /** Old segments are closed and removed in the background. */
  #cleaning: Promise<void> = Promise.resolve();
  #cleaningFailure: unknown;
  #hasIdentity = false;
  /** Whether another file has taken the path of a segment while that was being written. */
  #isReplaced = false;

  /** Where each earlier segment ends, by sequence. */
  readonly #ends: Map<number, number>;
  #copy: ForwardCopy | undefined;
  #copiedBytes = 0;
  /** Whether another segment may have to be copied, because one was begun or copied since the last check. */
  #mayCopy = true;

  /** See `WriteAheadLog.keepLast`. */
  keptBytes = 0;

  /** Continues where recovery ended. The first commit of a new log makes its first segment. */
  constructor(place: SegmentPlace, sizes: SegmentSizes, room: DiskRoom, recovery: RecoveryResult) {
    this.#place = place;
    this.#sizes = sizes;
    this.#room = room;
    this.#ends = new Map(recovery.segments.map(({ sequence, end }) => [sequence, end]));
    this.#catalog = recovery.catalog;
    this.#active = recovery.tail?.segment;
    this.#header = recovery.tail?.header;
    this.#headerBefore = recovery.tail?.headerBefore;
    this.#position = recovery.tail?.position ?? 0;
    this.#saidUpTo = this.#position;
    this.#lastCommit = recovery.tail?.lastCommit ?? 0;
    this.#oldestOnDisk = recovery.segments[0]?.sequence ?? 1;
    this.#oldestNeeded = this.#catalog.oldestNeeded(this.#active?.sequence ?? 1);
    this.#next = recovery.next && this.#prepare(recovery.next);
  }

  get segments(): number {
    return this.#active === undefined ? 0 : this.#active.sequence - this.#oldestOnDisk + 1;
  }

  /** See `WriteAheadLog.syncedPosition`. No segment reaches 4 GiB. */
  get syncedPosition(): number {
    return (this.#active?.sequence ?? 0) * 2 ** 32 + this.#saidUpTo;
  }

  /** The segments in use and where each ends, ascending. Between two commits all of this is synced. */
  get segmentEnds(): RecoveryResult['segments'] {
    const ends = new Map(this.#ends);
    if (this.#active !== undefined) ends.set(this.#active.sequence, this.#position);
    return [...ends].map(([sequence, end]) => ({ sequence, end })).sort((a, b) => a.sequence - b.sequence);
  }

  get hasObsoleteSegments(): boolean {
    return this.#oldestOnDisk < this.#oldestNeeded;
  }

  /** The segment in which the last `keptBytes` begin; infinite if none are kept. */
  get oldestKept(): number {
    if (this.keptBytes === 0) return Number.POSITIVE_INFINITY;
    let sequence = this.#active?.sequence ?? 1;
    for (let bytes = this.#position; bytes < this.keptBytes && sequence > this.#oldestOnDisk; )
      bytes += this.#ends.get(--sequence) ?? 0;
    return sequence;
  }

  /** The log that keeps the oldest segment, if there is one. */
  get pinnedBy(): Pinning | undefined {
    return this.#active && this.#catalog.pinning(this.#active.sequence);
  }

  /** Whether commits are written by another thread, and so end in a later turn of the event loop. */
  get isOnAnotherThread(): boolean {
    return this.#active?.file.writeDurably !== undefined;
  }

  /** Bytes of entries that were copied forward. */
  get copiedBytes(): number {
    return this.#copiedBytes;
  }

  /** Writes and syncs one commit, and if necessary a commit of copies before it. Resolves with its size. */
  async commit(commit: Commit): Promise<number> {
    if (this.#cleaningFailure !== undefined) throw this.#cleaningFailure;
    const oldestNeeded = this.#oldestNeeded;
    const copies = this.#copy?.take();
    if (copies !== undefined) this.#copiedBytes += await this.#write(copies);
    const bytes = await this.#write(commit);
    // Only after this commit, which records that the segments before `oldestNeeded` may be missing.
    while (this.#oldestOnDisk < oldestNeeded && this.#oldestOnDisk < this.oldestKept)
      this.#removeLater(this.#oldestOnDisk++);
    this.#lookAhead(bytes);
    return bytes;
  }

  /**
   * Records that the last commit was synced, so that later damage to it is not taken for an interrupted write. The
   * record is in another page than the commit, so that both are not lost together: in the header, and if the commit
   * begins in the page of the header also in a commit after it. The header of the previous segment records that this
   * one is in use, in case the whole segment is lost.
   * @param along records that nobody waits for; they share a sync with this
   * @returns false when it has to be tried again, because the disk was full or a file could not be opened
   */
  async markSynced(along?: Commit): Promise<boolean> {
    const [active, header, log] = [this.#active, this.#header, this.#catalog.someLog];
    if (active === undefined || header === undefined || log === undefined) return true;
    const farBytes = Math.min(pageBytes, active.sizeBytes / 2);
    const marked = { ...header, syncedTo: this.#saidUpTo };
    if (this.#lastCommit >= farBytes && along !== undefined && this.#fits(along)) {
      // The header speaks only of what was synced before, so either write may survive without the other.
      await active.file.write([encodeSegmentHeader(marked)], 0);
      await this.#goOn(active, along);
      this.#header = marked;
      return this.#markInUse().catch(falseIfFull);
    }
    if (this.#lastCommit < farBytes || along !== undefined) {
      if (this.#position < farBytes) {
        await this.#write({ frames: emptyCommit(farBytes - this.#position, log), records: [] });
      }
      await this.#write(along ?? { frames: emptyCommit(0, log), records: [] });
      // That commit may have begun the next segment, whose header records where this one ended.
      if (this.#active !== active) return true;
    }
    try {
      await writeDurably(active.file, [encodeSegmentHeader(marked)], 0);
      this.#header = marked;
      return await this.#markInUse();
    } catch (error) {
      return falseIfFull(error);
    }
  }

  /**
   * Records in the previous segment, if it is kept, that the active one is in use. @returns false when it cannot be
   * opened
   */
  async #markInUse(): Promise<boolean> {
    const before = this.#headerBefore;
    if (before === undefined || before.isNextInUse || before.sequence < this.#oldestOnDisk) return true;
    const path = segmentPath(this.#place.directory, before.sequence);
    // Nothing was written yet, so too many open files must not end the log.
    const file = await this.#place.fileSystem.open(path, 'update').catch(() => undefined);
    if (file === undefined) return false;
    const marked = { ...before, isNextInUse: true };
    try {
      await writeDurably(file, [encodeSegmentHeader(marked)], 0);
    } finally {
      await file.close();
    }
    this.#headerBefore = marked;
    return true;
  }

  /** See `WriteAheadLog.neededPaths`. */
  get neededPaths(): string[] {
    const length = (this.#active?.sequence ?? 0) - this.#oldestNeeded;
    return Array.from({ length }, (_, at) => this.#pathOf(this.#oldestNeeded + at));
  }

  /** Some file systems give an open file another identity than its path. Comparing them there would raise false alarms. */
  async tryIdentity(): Promise<void> {
    const active = this.#active;
    this.#hasIdentity =
      (await active?.file.isAt?.(this.#pathOf(active.sequence)).catch(() => false)) === true;
  }

  /** See `WriteAheadLog.isRemoved`. */
  async isRemoved(): Promise<boolean> {
    const active = this.#active;
    if (active === undefined) return false;
    await this.#compareIdentity(active);
    if (this.#isReplaced) return true;
    const needed = () => (active === this.#active ? [this.#pathOf(active.sequence)] : []);
    return (await missingFiles(this.#place.fileSystem, needed)).length > 0;
  }

  /** An error proves nothing: the segment may have been closed or removed meanwhile. */
  async #compareIdentity({ file, sequence }: Segment): Promise<void> {
    if (this.#hasIdentity && (await file.isAt?.(this.#pathOf(sequence)).catch(() => true)) === false)
      this.#isReplaced = true;
  }

  #pathOf(sequence: number): string {
    return segmentPath(this.#place.directory, sequence);
  }

  /** Stops the background work and closes the files. Errors no longer matter, because everything is synced. */
  async close(): Promise<void> {
    await this.#next?.close();
    await this.#cleaning;
    await this.#active?.file.close();
  }

  #write(commit: Commit): Promise<number> {
    const active = this.#active;
    return active !== undefined && this.#fits(commit) ? this.#goOn(active, commit) : this.#beginNext(commit);
  }

  #fits({ frames }: Commit): boolean {
    return this.#position + frames.length <= (this.#active?.sizeBytes ?? 0);
  }

  async #goOn(active: Segment, { frames, records }: Commit): Promise<number> {
    frames.setCommit(0, {
      syncedTo: this.#position,
      oldestSequence: this.#oldestNeeded,
      commitBytes: frames.length,
    });
    frames.place(active.seed, this.#position);
    for (const record of records) this.#catalog.apply(record, active.sequence);
    await writeDurably(active.file, [frames.view()], this.#position);
    this.#lastCommit = this.#position;
    this.#position += frames.length;
    if (records.length > 0) this.#saidUpTo = this.#position;
    return frames.length;
  }

  /** Writes the first commit of a segment, with header and checkpoints. Everything before it is already synced. */
  async #beginNext({ frames, records }: Commit): Promise<number> {
    const sequence = (this.#active?.sequence ?? 0) + 1;
    const { diskId } = this.#place;
    const seed = segmentSeed(diskId, sequence);
    const checkpoints = this.#catalog.checkpoints();
    const header = {
      sequence,
      previousEnd: this.#position,
      checkpoints: checkpoints.length,
      diskId,
      syncedTo: 0,
      isNextInUse: false,
    };
    const head = this.#encodeHead(header, checkpoints, frames.length - commitFrameBytes);
    const bytes = head.length + frames.length - commitFrameBytes;
    const segment = await this.#takeNext(bytes);
    for (const record of records) this.#catalog.apply(record, sequence);
    frames.place(seed, head.length, commitFrameBytes);
    await writeDurably(segment.file, [head.view(), frames.view(commitFrameBytes)], 0);
    const retired = this.#active;
    if (retired !== undefined) {
      this.#ends.set(retired.sequence, this.#position);
      // The next segment may already be in a copy of the directory, which lacks the end of this one.
      if (this.#hasIdentity) this.#clean(() => this.#compareIdentity(retired));
      this.#clean(() => retired.file.close());
    }
    this.#mayCopy = true;
    this.#active = segment;
    this.#headerBefore = this.#header;
    this.#header = header;
    this.#lastCommit = segmentHeaderBytes;
    this.#position = bytes;
    this.#saidUpTo = bytes;
    return bytes;
  }

  /** Encodes the header, the commit frame and the checkpoints. `recordBytes` of records belong to the same commit. */
  #encodeHead(header: SegmentHeader, checkpoints: readonly Checkpoint[], recordBytes: number): FrameBuffer {
    const head = new FrameBuffer();
    head.addRaw(encodeSegmentHeader(header));
    head.addCommit();
    for (const checkpoint of checkpoints) head.addCheckpoint(checkpoint);
    for (const record of this.#catalog.forgotten()) head.addRecord(record);
    for (const record of this.#catalog.stateHashes()) head.addRecord(record);
    head.setCommit(segmentHeaderBytes, {
      syncedTo: 0,
      oldestSequence: this.#oldestNeeded,
      commitBytes: head.length - segmentHeaderBytes + recordBytes,
    });
    head.place(segmentSeed(header.diskId, header.sequence), segmentHeaderBytes, segmentHeaderBytes);
    return head;
  }

  /** A prepared segment with at least `neededBytes`, which may be more than a segment usually has. */
  #takeNext(neededBytes: number): Promise<Segment> {
    const next = this.#next ?? this.#prepare(undefined);
    this.#next = undefined;
    return next.finish(neededBytes);
  }

  #prepare(left: Segment | undefined): SegmentPreparation {
    const active = this.#active;
    const sizeBytes = segmentSize(this.#sizes.segmentBytes, active?.sizeBytes);
    const sequence = (active?.sequence ?? 0) + 1;
    return new SegmentPreparation(this.#place, this.#room, { sequence, sizeBytes, left });
  }

  #lookAhead(commitBytes: number): void {
    const active = this.#active;
    if (active === undefined) return;
    const used = this.#position / active.sizeBytes;
    if (used >= prepareFromPart) {
      this.#next ??= this.#prepare(undefined);
      this.#next.advance((used - prepareFromPart) / (preparedAtPart - prepareFromPart), commitBytes);
    }
    if (this.#catalog.takeMayFreeSegments()) this.#oldestNeeded = this.#catalog.oldestNeeded(active.sequence);
    if (this.#copy?.isOver === true) {
      this.#copy = undefined;
      this.#mayCopy = true;
    }
    if (this.#mayCopy && this.#copy === undefined) this.#copyIfDue(active);
  }

  /**
   * Copies the oldest needed segment forward, if too many are kept and at least half of their content is not live. So a
   * log is at most twice as large as its live entries or within its allowance, and over time no more is copied than is
   * freed.
   */
  #copyIfDue(active: Segment): void {
    this.#mayCopy = false;
    const oldest = this.#catalog.oldestNeeded(active.sequence);
    const end = this.#ends.get(oldest);
    if (end === undefined || active.sequence - oldest <= this.#sizes.pinnedSegmentsMax) return;
    let writtenBytes = this.#position;
    for (const [sequence, bytes] of this.#ends) if (sequence >= oldest) writtenBytes += bytes;
    if (this.#catalog.liveBytes() * 2 > writtenBytes) return;
    const copy = new ForwardCopy(this.#place, this.#catalog, oldest);
    this.#copy = copy;
    this.#clean(() => copy.read(end));
  }

  /** Removes segments one at a time, each with a sync of the directory, so that a crash leaves no gap between them. */
  #removeLater(sequence: number): void {
    this.#ends.delete(sequence);
    const { fileSystem, directory } = this.#place;
    // Some file systems need space even to remove a file.
    const remove = async (): Promise<void> => {
      await fileSystem.remove(segmentPath(directory, sequence));
      await fileSystem.syncDirectory(directory);
    };
    this.#clean(() => this.#room.untilThere(remove));
  }

  #clean(work: () => Promise<void>): void {
    this.#cleaning = this.#cleaning.then(work).catch((error: unknown) => {
      this.#cleaningFailure ??= error;
    });
  }
}

/** A header that found no room can be written later: both the old and the new one are valid. */
function falseIfFull(error: unknown): false {
  if (isDiskFull(error)) return false;
  throw error;
}

/** A commit of at least `bytes` that changes nothing, because its records have no entries. */
function emptyCommit(bytes: number, { group, epoch }: Pick<Checkpoint, 'group' | 'epoch'>): FrameBuffer {
  const frames = new FrameBuffer();
  frames.addCommit();
  while (frames.length < bytes) frames.addRecord({ type: 'entries', group, epoch, entries: [] });
  return frames;
}
