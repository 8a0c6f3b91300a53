/**
 * Recovery: reads the segments of a log after a stop of any kind, and removes a torn tail.
 *
 * It never guesses. Where the frames end, {@link judgeTail} decides, and damage that no crash explains is
 * `ERR_LOG_CORRUPT` with file and position.
 */
import { CodedError } from '@quorate/core';
import { writeDurably } from '../disk/file-system.ts';
import { Catalog } from './catalog.ts';
import type { SegmentFrame } from './frame-decoding.ts';
import type { RecoveredLog, SnapshotEnds } from './record.ts';
import { Replay } from './replay.ts';
import {
  openSegment,
  orClose,
  type Segment,
  type SegmentHeader,
  type SegmentPlace,
  segmentHeaderBytes,
  segmentPath,
  segmentSequence,
} from './segment.ts';
import { readFromFile } from './segment-bytes.ts';
import { areFramesWhole, type SegmentScan, scanSegment } from './segment-scan.ts';
import { judgeTail } from './tail-verdict.ts';

export interface RecoveryResult {
  readonly catalog: Catalog;
  /** The segments in use and where each ends, ascending. The last one is `tail`. Empty for a new directory. */
  readonly segments: readonly { readonly sequence: number; readonly end: number }[];
  /** Where the log continues: the last segment, without a torn tail and synced. */
  readonly tail:
    | {
        readonly segment: Segment;
        readonly header: SegmentHeader;
        /** The header of the previous segment, if there is one. */
        readonly headerBefore: SegmentHeader | undefined;
        readonly lastCommit: number;
        readonly position: number;
      }
    | undefined;
  /** A prepared segment after the tail, if there is one. It contains only zeroes, and perhaps not all of them yet. */
  readonly next: Segment | undefined;
  readonly torn: TornTail | undefined;
}

/**
 * An incomplete commit that was being written when the node stopped, and that recovery removed. None of it had been
 * acknowledged.
 */
export interface TornTail {
  readonly path: string;
  readonly position: number;
  readonly bytes: number;
}

/** Larger than any segment and any commit can be. */
const segmentBytesMax = 2 ** 32 - 1;

/** A segment that was read. */
interface ReadSegment {
  readonly sequence: number;
  readonly path: string;
  readonly scan: SegmentScan;
}

/**
 * Reads the whole log, removes a torn tail, and syncs what may be only in the page cache. Does not load the entries,
 * see {@link recoverEntries}.
 * @throws ERR_LOG_CORRUPT damage that a crash does not explain; ERR_FOREIGN_DATA the log belongs to another disk or
 *   format; what the file system throws
 */
export async function recoverLog(place: SegmentPlace): Promise<RecoveryResult> {
  const { tail, before, unused, ...found } = await readLog(place);
  const segment = tail && (await repairTail(place, tail));
  const next =
    unused &&
    (await blankSegment(place, unused).catch(async (error: unknown) => {
      await segment?.file.close().catch(() => undefined);
      throw error;
    }));
  return { ...found, tail: segment && tailOf(segment, tail.scan, before), next };
}

interface ReadLog extends Pick<RecoveryResult, 'catalog' | 'segments' | 'torn'> {
  /** The last segment in use, the one before it, and one behind it that holds no whole commit. */
  readonly tail: ReadSegment | undefined;
  readonly before: ReadSegment | undefined;
  readonly unused: ReadSegment | undefined;
}

/** The part of {@link recoverLog} that changes nothing. */
export async function readLog(place: SegmentPlace): Promise<ReadLog> {
  const catalog = new Catalog();
  const sequences = await listSegments(place);
  const read: ReadSegment[] = [];
  for (const sequence of sequences) {
    const before = read.at(-1);
    const segment = await readSegment(place, sequence, { catalog, isOldest: before === undefined });
    if (segment.scan.header === undefined && sequence !== sequences.at(-1)) {
      throw corrupt(segment.path, 0, 'the header is damaged');
    }
    if (before !== undefined) checkFollows(before, segment);
    read.push(segment);
  }
  const last = read.at(-1);
  if (last !== undefined && judgeTail(last.scan.evidence) === 'rot') throw rotten(last);

  const unused = last?.scan.isHeadWhole === false ? read.pop() : undefined;
  const tail = read.at(-1);
  if (tail !== undefined && judgeTail(tail.scan.evidence) === 'rot') throw rotten(tail);
  checkNoneMissing(place, sequences, tail);
  return {
    catalog,
    segments: read.map(({ sequence, scan }) => ({ sequence, end: scan.end })),
    tail,
    before: read.at(-2),
    unused,
    torn: tornTail(unused) ?? tornTail(tail),
  };
}

function tailOf(
  segment: Segment,
  { header, lastCommit, end }: SegmentScan,
  before: ReadSegment | undefined,
): RecoveryResult['tail'] {
  return header && { segment, header, headerBefore: before?.scan.header, lastCommit, position: end };
}

function tornTail(segment: ReadSegment | undefined): TornTail | undefined {
  if (segment === undefined) return undefined;
  const { path, scan } = segment;
  const position = scan.isHeadWhole ? scan.end : 0;
  return scan.dataEnd > position ? { path, position, bytes: scan.dataEnd - position } : undefined;
}

async function listSegments(place: SegmentPlace): Promise<readonly number[]> {
  const names = await place.fileSystem.list(place.directory);
  const sequences = names.map(segmentSequence).filter((sequence) => sequence !== undefined);
  sequences.sort((a, b) => a - b);
  for (const [at, sequence] of sequences.entries()) {
    const expected = (sequences[0] ?? 0) + at;
    if (sequence !== expected)
      throw corrupt(segmentPath(place.directory, expected), 0, 'the segment is missing');
  }
  return sequences;
}

/** Adds the records of a segment to the catalog. Of entries it notes only where they are. */
async function readSegment(
  place: SegmentPlace,
  sequence: number,
  into: { readonly catalog: Catalog; readonly isOldest: boolean },
): Promise<ReadSegment> {
  const path = segmentPath(place.directory, sequence);
  const { catalog, isOldest } = into;
  const scan = await scanFile(place, { sequence }, (frame) => {
    if (frame.kind === 'record') {
      if (frame.record.type !== 'forget' && catalog.isForgotten(frame.record)) {
        throw corrupt(path, frame.start, 'a record refers to an epoch that was already removed');
      }
      catalog.apply(frame.record, sequence);
    } else if (frame.kind === 'checkpoint' && !catalog.restore(frame.checkpoint, isOldest)) {
      throw corrupt(path, frame.start, 'a checkpoint contradicts the records before it');
    }
  });
  const { header } = scan;
  if (header !== undefined && header.diskId !== place.diskId) {
    throw new CodedError(
      'ERR_FOREIGN_DATA',
      `${path} belongs to disk ${header.diskId}, but this is disk ${place.diskId}`,
      { path, found: header.diskId, expected: place.diskId },
    );
  }
  if (header !== undefined && header.sequence !== sequence) {
    throw corrupt(path, 0, `the segment was written as number ${header.sequence}`);
  }
  return { sequence, path, scan };
}

/** Scans a segment up to `end`, or all of it while its end is not known. */
async function scanFile(
  place: SegmentPlace,
  { sequence, end }: { readonly sequence: number; readonly end?: number },
  visit: (frame: SegmentFrame) => void,
): Promise<SegmentScan> {
  const path = segmentPath(place.directory, sequence);
  const file = await place.fileSystem.open(path, 'read');
  try {
    const sizeBytes = end ?? (await file.sizeBytes());
    if (sizeBytes > segmentBytesMax)
      throw corrupt(path, segmentBytesMax, 'the file is too large to be a segment');
    return await readFromFile(file, scanSegment(sizeBytes, { diskId: place.diskId, sequence }, visit));
  } finally {
    await file.close();
  }
}

/** Which entries to load. */
export interface WantedEntries {
  /** The group; without one, all groups. */
  readonly group?: number;
  /** Entries above the newest snapshot, or also those since the previous one. */
  readonly above: keyof SnapshotEnds;
  /** From this segment on, also the entries that only the node's own snapshots have made obsolete. */
  readonly allFrom?: number;
}

/**
 * Reads the segments again, now that the catalog knows which entries are needed. So entries that are in a snapshot are
 * never in memory.
 * @throws ERR_LOG_CORRUPT when the disk returns other bytes than before; what the file system throws
 */
export async function recoverEntries(
  place: SegmentPlace,
  catalog: Catalog,
  segments: RecoveryResult['segments'],
  wanted: WantedEntries,
): Promise<readonly RecoveredLog[]> {
  const logs = catalog.checkpoints().filter(({ group }) => group === (wanted.group ?? group));
  const replay = new Replay();
  for (const log of logs) replay.want(log, log[wanted.above].index);
  for (const segment of segments) {
    const isFirstOfAll = segment.sequence === wanted.allFrom;
    if (isFirstOfAll) for (const log of logs) replay.alsoWant(log, 0);
    const { end, stop } = await scanFile(place, segment, (frame) => {
      if (frame.kind === 'record') replay.apply(frame.record);
      // What lies below may have been replaced by a snapshot whose record is in an earlier segment.
      else if (frame.kind === 'checkpoint' && isFirstOfAll)
        replay.alsoWant(frame.checkpoint, frame.checkpoint.heldAbove.index);
    });
    if (end === segment.end) continue;
    throw corrupt(
      segmentPath(place.directory, segment.sequence),
      stop,
      'the disk returned different bytes on a second read',
    );
  }
  return logs.map(({ group, epoch, hardState, snapshot, heldAbove }) => {
    const entries = replay.entriesOf({ group, epoch });
    const stateHash = catalog.stateHashOf({ group, epoch });
    return { group, epoch, hardState, snapshot, heldAbove, entries, ...(stateHash && { stateHash }) };
  });
}

/**
 * Everything up to the end of a segment was synced before the next one got its header, so nothing may be missing there.
 */
function checkFollows(before: ReadSegment, after: ReadSegment): void {
  if (after.scan.header === undefined) return;
  if (before.scan.end !== after.scan.header.previousEnd || !before.scan.evidence.isZeroToEnd) {
    throw rotten(before);
  }
}

function checkNoneMissing(
  place: SegmentPlace,
  sequences: readonly number[],
  tail: ReadSegment | undefined,
): void {
  const first = sequences[0];
  if (first === undefined) return;
  if (tail?.scan.header?.isNextInUse === true) {
    throw corrupt(segmentPath(place.directory, tail.sequence + 1), 0, 'the segment was in use, and is lost');
  }
  const oldestNeeded = tail?.scan.oldestSequence ?? 1;
  if (first <= oldestNeeded) return;
  throw corrupt(segmentPath(place.directory, oldestNeeded), 0, 'the segment is missing');
}

function rotten({ path, scan }: ReadSegment): CodedError {
  return corrupt(path, scan.stop, 'damage that a crash does not explain');
}

function corrupt(path: string, position: number, what: string): CodedError {
  return new CodedError('ERR_LOG_CORRUPT', `${path} at byte ${position}: ${what}`, { path, position });
}

/**
 * Removes a torn tail and writes the last commit again. The sync of that commit may have failed before the process
 * ended. Then the page cache has bytes that are not on the disk but count as clean, and only another write makes the
 * next sync cover them.
 */
async function repairTail(place: SegmentPlace, { sequence, path, scan }: ReadSegment): Promise<Segment> {
  const segment = await openSegment(place, sequence);
  // The header is written together with the first commit, so it may be unsynced as well.
  const from = scan.lastCommit === segmentHeaderBytes ? 0 : scan.lastCommit;
  const cut = new Uint8Array(Math.max(0, scan.dataEnd - scan.end));
  const bytes = new Uint8Array(scan.end - from);
  return orClose(segment, async () => {
    await segment.file.read(bytes, from);
    if (!areFramesWhole(bytes.subarray(scan.lastCommit - from), segment.seed, scan.lastCommit)) {
      throw corrupt(path, scan.lastCommit, 'the disk returned different bytes on a second read');
    }
    await writeDurably(segment.file, [bytes, cut], from);
  });
}

/** Fills a segment with zeroes that was only prepared, or whose first commit is incomplete. */
async function blankSegment(place: SegmentPlace, { sequence, scan }: ReadSegment): Promise<Segment> {
  const segment = await openSegment(place, sequence);
  return orClose(segment, async () => {
    if (scan.dataEnd > 0) await segment.file.write([new Uint8Array(scan.dataEnd)], 0);
    await segment.file.datasync();
  });
}
