/**
 * Frames: the records of the log as bytes, which show that they are complete and in their place.
 * `docs/internals/formats.md` has the layouts.
 *
 * The checksum of a frame is masked by the disk id, the segment and the position. So it is wrong for a sector that the
 * disk wrote to the wrong place, and for one that is left over from another log.
 */
import { crc32 } from 'node:zlib';
import { invariant } from '@quorate/core';

export const frameType = {
  commit: 1,
  checkpoint: 2,
  entries: 3,
  truncate: 4,
  hardState: 5,
  snapshot: 6,
  forget: 7,
  drop: 8,
  stateHash: 9,
} as const;

/** Checksum, length, type and check of the head, group and epoch. */
export const frameHeadBytes = 24;
/** The last byte of every frame. It is not zero, so a frame whose write was cut short shows that. */
export const frameTrailer = 0xa5;
/** Size of a commit frame in the file. */
export const commitFrameBytes = 56;
const commitFrameLength = frameHeadBytes + 24;
/** Largest frame. Positions inside a frame have to fit 32 bits. */
export const frameBytesMax = 2 ** 30;

/**
 * The bytes that a frame of `length` takes in the file: it has a trailer, and the next one starts at a multiple of 8.
 */
export function paddedBytes(length: number): number {
  return (length + 8) & ~7;
}

invariant(paddedBytes(commitFrameLength) === commitFrameBytes, 'a commit frame has one fixed size');

/** Binds frames to one segment of one log. */
export function segmentSeed(diskId: string, sequence: number): number {
  return crc32(`${diskId}/${sequence}`) >>> 0;
}

/** Different for any two positions of a segment, because the factor is odd. */
export function frameMask(seed: number, position: number): number {
  return (seed + Math.imul(position / 8, 0x9e3779b1)) >>> 0;
}

export function putUint53(view: DataView, at: number, value: number): void {
  invariant(Number.isSafeInteger(value) && value >= 0, 'numbers in the log are whole and not negative');
  view.setUint32(at, value >>> 0, true);
  view.setUint32(at + 4, Math.floor(value / 2 ** 32), true);
}

export function getUint53(view: DataView, at: number): number {
  return view.getUint32(at, true) + view.getUint32(at + 4, true) * 2 ** 32;
}

/** Writes the head of a frame without its checksum. `length` does not count the padding and the trailer. */
export function putFrameHead(
  view: DataView,
  at: number,
  head: { readonly length: number; readonly type: number; readonly group: number; readonly epoch: number },
): void {
  invariant(head.length <= frameBytesMax, 'a record is at most a gigabyte');
  invariant(head.group >>> 0 === head.group, 'a group is a 32-bit number');
  view.setUint32(at + 4, head.length, true);
  view.setUint32(at + 12, head.group, true);
  putUint53(view, at + 16, head.epoch);
  view.setUint32(at + 8, ((headCheck(view, at) << 8) | head.type) >>> 0, true);
}

/**
 * 24 check bits over length, group and epoch. When the checksum of a frame is wrong, they show whether at least its
 * length is right, and with it the place where the frame should have ended.
 */
function headCheck(view: DataView, at: number): number {
  let check = mixed(0x2545f491, view.getInt32(at + 4, true));
  for (let field = 12; field < frameHeadBytes; field += 4)
    check = mixed(check, view.getInt32(at + field, true));
  return check & 0xffffff;
}

function mixed(check: number, word: number): number {
  const product = Math.imul(check ^ word, 0x9e3779b1);
  return product ^ (product >>> 15);
}

export function frameTypeAt(view: DataView, at: number): number {
  return view.getUint8(at + 8);
}

/**
 * Where the frame at `at` ends; undefined when its head is damaged or missing, or when it would reach beyond `limit`,
 * the end of the file.
 */
export function frameEnd(view: DataView, at: number, limit = view.byteLength): number | undefined {
  if (at + frameHeadBytes > view.byteLength) return undefined;
  const length = view.getUint32(at + 4, true);
  if (length < frameHeadBytes || length > frameBytesMax) return undefined;
  if (view.getUint32(at + 8, true) >>> 8 !== headCheck(view, at)) return undefined;
  const end = at + paddedBytes(length);
  return end <= limit ? end : undefined;
}

/** Adds padding, trailer and the unmasked checksum to the frame at `at`. Returns where the next one begins. */
export function finishFrame(bytes: Uint8Array, view: DataView, at: number): number {
  const length = view.getUint32(at + 4, true);
  const end = at + paddedBytes(length);
  for (let padding = at + length; padding < end; padding++) bytes[padding] = 0;
  bytes[end - 1] = frameTrailer;
  view.setUint32(at, crc32(bytes.subarray(at + 4, end)), true);
  return end;
}

/**
 * Whether the frame at `at` is complete and was written for `position`, its place in the segment, which differs from
 * `at` when `bytes` are only a part of it. The frame must lie inside `bytes`.
 */
export function isFrameIntact(
  bytes: Uint8Array,
  view: DataView,
  at: number,
  seed: number,
  position = at,
): boolean {
  const end = at + paddedBytes(view.getUint32(at + 4, true));
  const expected = (view.getUint32(at, true) ^ frameMask(seed, position)) >>> 0;
  return crc32(bytes.subarray(at + 4, end)) === expected;
}

/** The content of the frame at the beginning of every commit. */
export interface CommitMark {
  /** Everything before this position of the segment is synced, and so are all earlier segments. */
  readonly syncedTo: number;
  /** The oldest segment that must exist. */
  readonly oldestSequence: number;
  /** Length of the commit including this frame. A commit is replayed as a whole or not at all. */
  readonly commitBytes: number;
}

export function putCommitFrame(bytes: Uint8Array, view: DataView, at: number, mark: CommitMark): number {
  putFrameHead(view, at, { length: commitFrameLength, type: frameType.commit, group: 0, epoch: 0 });
  putUint53(view, at + frameHeadBytes, mark.syncedTo);
  putUint53(view, at + frameHeadBytes + 8, mark.oldestSequence);
  putUint53(view, at + frameHeadBytes + 16, mark.commitBytes);
  return finishFrame(bytes, view, at);
}

/** Reads the commit frame at `at`. */
export function getCommitMark(view: DataView, at: number): CommitMark {
  return {
    syncedTo: getUint53(view, at + frameHeadBytes),
    oldestSequence: getUint53(view, at + frameHeadBytes + 8),
    commitBytes: getUint53(view, at + frameHeadBytes + 16),
  };
}

/** Whether there is an intact commit frame at `at`, a multiple of 8, that was written for `position`. */
export function isCommitFrame(
  bytes: Uint8Array,
  view: DataView,
  at: number,
  seed: number,
  position: number,
): boolean {
  return (
    at + commitFrameBytes <= bytes.byteLength &&
    view.getUint32(at + 4, true) === commitFrameLength &&
    frameTypeAt(view, at) === frameType.commit &&
    isFrameIntact(bytes, view, at, seed, position)
  );
}
