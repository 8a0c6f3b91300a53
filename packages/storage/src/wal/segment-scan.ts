/** The scan of a segment: finds its frames, the place where they end, and what lies beyond. */
import { sectorBytes } from '../disk/file-system.ts';
import {
  type CommitMark,
  commitFrameBytes,
  frameEnd,
  frameHeadBytes,
  getCommitMark,
  isCommitFrame,
  isFrameIntact,
  segmentSeed,
} from './frame.ts';
import { decodeFrame, type SegmentFrame } from './frame-decoding.ts';
import { decodeSegmentHeader, type SegmentHeader, segmentHeaderBytes } from './segment.ts';
import { pieceBytes, type Range, type Reading, readFrom, SegmentBytes } from './segment-bytes.ts';
import { judgeTail, type TailEvidence, type TailVerdict } from './tail-verdict.ts';

/** The result of scanning a segment file up to its first invalid frame. */
export interface SegmentScan {
  /** The header, or `undefined` if it is incomplete. A segment without a header has no frames. */
  readonly header: SegmentHeader | undefined;
  /** Where the last complete commit ends. */
  readonly end: number;
  /** The first position without a valid frame: either `end`, or a position inside the incomplete commit after it. */
  readonly stop: number;
  /** Where the last complete commit begins; 0 when there is none. */
  readonly lastCommit: number;
  /** The oldest segment that must exist, according to the last complete commit; 0 when there is none. */
  readonly oldestSequence: number;
  /** Whether the first commit is complete, including every checkpoint that the header announces. */
  readonly isHeadWhole: boolean;
  /** The position after the last non-zero byte. */
  readonly dataEnd: number;
  readonly evidence: TailEvidence;
}

/** The segment that the bytes should belong to; frames are checked against it. */
export interface SegmentIdentity {
  readonly diskId: string;
  readonly sequence: number;
}

/** Yields the frames of a segment, commit by commit, up to the first incomplete commit. */
export function* scanSegment(
  sizeBytes: number,
  identity: SegmentIdentity,
  visit: (frame: SegmentFrame) => void,
): Reading<SegmentScan> {
  const segment = {
    file: new SegmentBytes(sizeBytes),
    seed: segmentSeed(identity.diskId, identity.sequence),
  };
  const header = decodeSegmentHeader((yield* segment.file.cover({ from: 0, to: segmentHeaderBytes })).bytes);
  let end = header === undefined ? 0 : segmentHeaderBytes;
  let lastCommit = 0;
  let oldestSequence = 0;
  let broken: BrokenCommit = { at: end, commitEnd: undefined, isUnreadable: false };
  while (header !== undefined) {
    const commit = yield* readCommit(segment, end, lastCommit === 0 ? header.checkpoints : 0);
    if ('at' in commit) {
      broken = commit;
      break;
    }
    lastCommit = end;
    oldestSequence = commit.mark.oldestSequence;
    for (const frame of commit.frames) visit(frame);
    end = commit.end;
  }
  const dataEnd = yield* endOfData(sizeBytes);
  return {
    header,
    end,
    stop: broken.at,
    lastCommit,
    oldestSequence,
    isHeadWhole: lastCommit > 0,
    dataEnd,
    evidence: {
      isKnownSynced:
        (header?.syncedTo ?? 0) > end ||
        isFollowed(broken, dataEnd) ||
        (dataEnd > end && (yield* latestMark(segment, { from: end, to: dataEnd })) > end),
      isZeroToEnd: dataEnd <= end,
      isExplainedByZeroes: !broken.isUnreadable && (yield* isExplainedByZeroes(segment, broken, dataEnd)),
    },
  };
}

interface ScannedSegment {
  readonly file: SegmentBytes;
  readonly seed: number;
}

interface WholeCommit {
  readonly mark: CommitMark;
  readonly frames: readonly SegmentFrame[];
  readonly end: number;
}

interface BrokenCommit {
  /** Where a frame should begin and no intact one does. */
  readonly at: number;
  /** Where the commit should have ended; undefined when its first frame is damaged. */
  readonly commitEnd: number | undefined;
  /** Whether the frame is intact but unknown to this version. */
  readonly isUnreadable: boolean;
}

/** The commit that begins at `start`: all of its frames, or the place of the first damaged one. */
function* readCommit(
  segment: ScannedSegment,
  start: number,
  checkpoints: number,
): Reading<WholeCommit | BrokenCommit> {
  const { file, seed } = segment;
  const head = yield* file.cover({ from: start, to: start + commitFrameBytes });
  if (!isCommitFrame(head.bytes, head.view, start - head.from, seed, start)) {
    return { at: start, commitEnd: undefined, isUnreadable: yield* isAnyFrame(segment, start) };
  }
  const mark = getCommitMark(head.view, start - head.from);
  const commitEnd = start + mark.commitBytes;
  const { bytes, view, from } = yield* file.cover({ from: start, to: commitEnd + frameHeadBytes });
  const frames: SegmentFrame[] = [];
  let checkpointsFound = 0;
  let at = start;
  while (at < commitEnd) {
    const end = frameEnd(view, at - from, file.sizeBytes - from);
    // A frame that reaches beyond its commit has a damaged head, or does not belong there.
    if (end !== undefined && end > bytes.byteLength) {
      return { at, commitEnd, isUnreadable: yield* isAnyFrame(segment, at) };
    }
    const isIntact = end !== undefined && isFrameIntact(bytes, view, at - from, seed, at);
    if (!isIntact) return { at, commitEnd, isUnreadable: false };
    const frame = decodeFrame(bytes, view, at - from, end, at);
    const belongs =
      frame !== undefined && (frame.kind === 'commit') === (at === start) && frame.end <= commitEnd;
    if (!belongs) return { at, commitEnd, isUnreadable: true };
    if (frame.kind === 'checkpoint') checkpointsFound++;
    frames.push(frame);
    at = frame.end;
  }
  const isRight = at > start && at === commitEnd && checkpointsFound === checkpoints;
  return isRight ? { mark, frames, end: at } : { at: start, commitEnd, isUnreadable: true };
}

/** Whether `bytes`, which are at `position` of the segment, consist of intact frames. */
export function areFramesWhole(bytes: Uint8Array, seed: number, position: number): boolean {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let at = 0;
  while (at < bytes.byteLength) {
    const end = frameEnd(view, at);
    if (end === undefined || !isFrameIntact(bytes, view, at, seed, position + at)) return false;
    at = end;
  }
  return true;
}

function* isAnyFrame({ file, seed }: ScannedSegment, at: number): Reading<boolean> {
  const head = yield* file.cover({ from: at, to: at + frameHeadBytes });
  const end = frameEnd(head.view, at - head.from, file.sizeBytes - head.from);
  if (end === undefined) return false;
  const { bytes, view, from } = yield* file.cover({ from: at, to: end + head.from });
  return isFrameIntact(bytes, view, at - from, seed, at);
}

/** Whether something was written after the broken commit, which means that the commit had been synced. */
function isFollowed({ commitEnd }: BrokenCommit, dataEnd: number): boolean {
  return commitEnd !== undefined && dataEnd > commitEnd;
}

/** The furthest position that a commit in the range reports as synced; 0 if there is none. */
function* latestMark({ file, seed }: ScannedSegment, { from: first, to }: Range): Reading<number> {
  let mark = 0;
  for (let at = first; at + commitFrameBytes <= to; ) {
    const { bytes, view, from } = yield* file.cover({ from: at, to: at + commitFrameBytes });
    for (; at + commitFrameBytes <= from + bytes.byteLength; at += 8) {
      if (isCommitFrame(bytes, view, at - from, seed, at)) {
        mark = Math.max(mark, getCommitMark(view, at - from).syncedTo);
      }
    }
  }
  return mark;
}

/**
 * Whether an interrupted write explains the damage at `broken.at`: the commit was cut short, so that there are only
 * zeroes from some byte on, or a whole sector of the frame is missing. If the head itself is damaged only the head
 * counts, because its length may be wrong.
 */
function* isExplainedByZeroes(
  { file }: ScannedSegment,
  { at, commitEnd }: BrokenCommit,
  dataEnd: number,
): Reading<boolean> {
  // A header has no trailer, but the commit frame after it is in the same write and sector.
  if (at < segmentHeaderBytes) return dataEnd <= segmentHeaderBytes || (yield* isZeroSector(file, 0));
  const { view, from } = yield* file.cover({ from: at, to: at + frameHeadBytes });
  const end = from + (frameEnd(view, at - from, file.sizeBytes - from) ?? at - from + frameHeadBytes);
  // The trailer is not zero, so data that ends before it was cut short.
  if (dataEnd < (commitEnd ?? end)) return true;
  // The whole sector has to be zero, also beyond the frame, because the rest of it belongs to the same write.
  for (let sector = at; sector < end; sector = nextSector(sector)) {
    if (yield* isZeroSector(file, sector)) return true;
  }
  return false;
}

function nextSector(at: number): number {
  return at - (at % sectorBytes) + sectorBytes;
}

/** Whether the sector that contains `at` has only zeroes from there on. */
function* isZeroSector(file: SegmentBytes, at: number): Reading<boolean> {
  const to = nextSector(at);
  const { bytes, from } = yield* file.cover({ from: at, to });
  return bytes.subarray(at - from, to - from).every((byte) => byte === 0);
}

const zeroes = Buffer.alloc(64 * 1024);

/** Where the last byte that is not zero ends. */
function* endOfData(sizeBytes: number): Reading<number> {
  let end = sizeBytes;
  while (end > 0) {
    const from = Math.max(0, end - pieceBytes);
    end = from + lengthOfData(yield { from, to: end });
    if (end > from) return end;
  }
  return 0;
}

/** Compares whole blocks first, which is fast. */
function lengthOfData(bytes: Uint8Array): number {
  let end = bytes.byteLength;
  while (end >= zeroes.byteLength && zeroes.equals(bytes.subarray(end - zeroes.byteLength, end))) {
    end -= zeroes.byteLength;
  }
  while (end > 0 && bytes[end - 1] === 0) end--;
  return end;
}

/** A decoded segment, for tools and for tests that check what was on the disk. */
export interface DecodedSegment extends SegmentScan {
  readonly frames: readonly SegmentFrame[];
  readonly verdict: TailVerdict;
}

/**
 * Decodes a segment file. Without `identity`, the header is trusted. Byte arrays in the result are views of `bytes`.
 * @throws CodedError `ERR_FOREIGN_DATA` if this version does not support the segment's format.
 */
export function decodeSegment(bytes: Uint8Array, identity?: SegmentIdentity): DecodedSegment {
  const frames: SegmentFrame[] = [];
  const believed = identity ?? decodeSegmentHeader(bytes) ?? { diskId: '', sequence: 0 };
  const scan = readFrom(
    bytes,
    scanSegment(bytes.byteLength, believed, (frame) => frames.push(frame)),
  );
  return { ...scan, frames, verdict: judgeTail(scan.evidence) };
}
