/** The segment files of the log: their names, their headers, and how one is prepared. */
import { crc32 } from 'node:zlib';
import { CodedError, invariant } from '@quorate/core';
import { type File, type FileSystem, writeDurably } from '../disk/file-system.ts';
import { getUint53, putUint53, segmentSeed } from './frame.ts';

export const segmentHeaderBytes = 128;
const formatVersion = 4;
/** Format 3 is the same without state hash records. */
const formatVersionMin = 3;
const magic = new TextEncoder().encode('QUORATEL');
const diskIdAt = 64;
export const diskIdBytesMax = segmentHeaderBytes - diskIdAt;
const mebibyte = 1024 * 1024;
const zeroChunk = new Uint8Array(new SharedArrayBuffer(mebibyte));
/** So many zeroes are synced at once at most, so that a commit in between waits little. */
const zeroBytesMax = 4 * mebibyte;

/** The header of a segment file. */
export interface SegmentHeader {
  /** The number of the segment in its log, counted from 1. */
  readonly sequence: number;
  /** Where the previous segment ended; everything before that was synced. 0 for the first segment. */
  readonly previousEnd: number;
  /** How many checkpoint frames follow the first commit frame. */
  readonly checkpoints: number;
  /** The ID of the disk that the log was created for, at most 64 bytes of UTF-8. */
  readonly diskId: string;
  /** Everything before this position was synced. Written when the log is idle or closed, and 0 until then. */
  readonly syncedTo: number;
  /** The first commit of the next segment was synced. Written when the log is idle or closed, and false until then. */
  readonly isNextInUse: boolean;
}

/** Returns the file name of the segment with this sequence number, which must be at least 1. */
export function segmentName(sequence: number): string {
  return `${String(sequence).padStart(16, '0')}.log`;
}

/** Returns the sequence number in a segment's file name, or `undefined` for any other name. */
export function segmentSequence(name: string): number | undefined {
  const sequence = /^\d{16}\.log$/.test(name) ? Number(name.slice(0, 16)) : 0;
  return sequence >= 1 && Number.isSafeInteger(sequence) ? sequence : undefined;
}

export function encodeSegmentHeader(header: SegmentHeader): Uint8Array {
  const bytes = new Uint8Array(segmentHeaderBytes);
  const view = new DataView(bytes.buffer);
  bytes.set(magic);
  view.setUint32(12, formatVersion, true);
  putUint53(view, 16, header.sequence);
  putUint53(view, 24, header.previousEnd);
  view.setUint32(32, header.checkpoints, true);
  putUint53(view, 36, header.syncedTo);
  view.setUint32(44, header.isNextInUse ? 1 : 0, true);
  const diskId = new TextEncoder().encode(header.diskId);
  invariant(diskId.byteLength <= diskIdBytesMax, 'a disk id has at most 64 bytes');
  bytes.set(diskId, diskIdAt);
  view.setUint32(8, crc32(bytes.subarray(12)), true);
  return bytes;
}

/**
 * The header at the beginning of `bytes`; undefined when it is not complete.
 * @throws ERR_FOREIGN_DATA when this version does not read its format
 */
export function decodeSegmentHeader(bytes: Uint8Array): SegmentHeader | undefined {
  if (bytes.byteLength < segmentHeaderBytes) return undefined;
  if (magic.some((byte, at) => bytes[at] !== byte)) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (crc32(bytes.subarray(12, segmentHeaderBytes)) !== view.getUint32(8, true)) return undefined;
  const version = view.getUint32(12, true);
  if (version < formatVersionMin || version > formatVersion) {
    throw new CodedError(
      'ERR_FOREIGN_DATA',
      `the log has format ${version}, this build reads ${formatVersionMin} to ${formatVersion}`,
      { found: version, expected: formatVersion },
    );
  }
  const diskId = bytes.subarray(diskIdAt, segmentHeaderBytes);
  const length = diskId.indexOf(0);
  return {
    sequence: getUint53(view, 16),
    previousEnd: getUint53(view, 24),
    checkpoints: view.getUint32(32, true),
    syncedTo: getUint53(view, 36),
    isNextInUse: view.getUint32(44, true) === 1,
    diskId: new TextDecoder().decode(length < 0 ? diskId : diskId.subarray(0, length)),
  };
}

/** An open segment. */
export interface Segment {
  readonly sequence: number;
  readonly seed: number;
  readonly path: string;
  readonly file: File;
  /** Size of the file. What is not written yet is zeroes, allocated and synced. */
  sizeBytes: number;
}

export interface SegmentPlace {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly diskId: string;
}

export function segmentPath(directory: string, sequence: number): string {
  return `${directory}/${segmentName(sequence)}`;
}

/** Size of the first segment. It is small, so that a node starts at once, and later ones are larger. */
const firstSegmentBytes = 4 * mebibyte;
/** Also the zeroes that each byte of a young log costs, because the next segment is prepared while one fills. */
const growth = 1.25;

/** The size of the next segment. `previousBytes` is that of the previous one, if there is one. */
export function segmentSize(segmentBytesMax: number, previousBytes = 0): number {
  const grownBytes = Math.ceil((previousBytes * growth) / mebibyte) * mebibyte;
  return Math.min(Math.max(firstSegmentBytes, grownBytes), segmentBytesMax);
}

/** Opens an existing segment. */
export async function openSegment(place: SegmentPlace, sequence: number): Promise<Segment> {
  const path = segmentPath(place.directory, sequence);
  const file = await place.fileSystem.open(path, 'update');
  const sizeBytes = await file.sizeBytes();
  return { sequence, seed: segmentSeed(place.diskId, sequence), path, file, sizeBytes };
}

/** Creates an empty segment file. Its name survives a power failure once the directory is synced. */
export async function createSegment(place: SegmentPlace, sequence: number): Promise<Segment> {
  const path = segmentPath(place.directory, sequence);
  const file = await place.fileSystem.open(path, 'create');
  return { sequence, seed: segmentSeed(place.diskId, sequence), path, file, sizeBytes: 0 };
}

/** Resolves with the segment after `work`; closes its file when `work` fails. */
export async function orClose(segment: Segment, work: () => Promise<void>): Promise<Segment> {
  try {
    await work();
    return segment;
  } catch (error) {
    await segment.file.close().catch(() => undefined);
    throw error;
  }
}

/**
 * Extends the segment to `sizeBytes` with zeroes and syncs them, chunk by chunk: one sync for a whole segment would
 * block the commits to the present one.
 */
export async function extendSegment(segment: Segment, sizeBytes: number): Promise<void> {
  while (segment.sizeBytes < sizeBytes) {
    const bytes = Math.min(zeroBytesMax, sizeBytes - segment.sizeBytes);
    const zeroes = Array.from({ length: Math.ceil(bytes / mebibyte) }, (_, at) =>
      zeroChunk.subarray(0, bytes - at * mebibyte),
    );
    await writeDurably(segment.file, zeroes, segment.sizeBytes);
    segment.sizeBytes += bytes;
  }
}
