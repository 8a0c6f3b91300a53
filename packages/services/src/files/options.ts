/** The options of `Files` and of its calls, and their checks. */
import type { CallOptions } from '@quorate/consensus';
import { ttlMsOf } from '../lease/lease-keeper.ts';
import { checkWhole, invalid } from '../limits.ts';
import type { CheckProgress } from './check-report.ts';
import { blockBytesMax } from './node/block-disk.ts';

/** How this object writes files, and looks after all of them. */
export interface FilesOptions extends CallOptions {
  /** On how many nodes each block of a file is that this object writes: 1 to 16. Default 3. */
  readonly replicas?: number;
  /** 1 KiB to 8 MiB. A file has at most 25,000 blocks. Default 1 MiB. */
  readonly blockBytes?: number;
  /** The copies of a node that is silent for so long are made anew on others: 1 s to 7 days. Default 30,000. */
  readonly lostAfterMs?: number;
  /** In this time each node verifies all its blocks once: 1 s or more. Default 7 days. */
  readonly scrubEveryMs?: number;
  /** How long uploads and readers outlast a process that has died or stands still: 1 s to 1 h. Default 10,000. */
  readonly ttlMs?: number;
  /** An upload that gets no data for this long fails, and a stream that is not read releases its version: 1 s or more. Default 1 h. */
  readonly idleTimeoutMs?: number;
}

type Chunk = string | ArrayBufferView;

/** Node's streams and web streams are async iterables. */
export type FileData = Chunk | Iterable<Chunk> | AsyncIterable<Chunk>;

/** For reading text. */
export interface ReadFileOptions extends CallOptions {
  /** Without it the result is bytes. */
  readonly encoding?: BufferEncoding | null | undefined;
}

/** Which bytes are read. */
export interface ReadStreamOptions extends ReadFileOptions {
  /** The first byte. Default 0. */
  readonly start?: number | undefined;
  /** The last byte, inclusive. Default: the end of the file. */
  readonly end?: number | undefined;
}

/** How a file is written. */
export interface WriteFileOptions extends CallOptions {
  /** Of strings. Default `utf8`. */
  readonly encoding?: BufferEncoding | null | undefined;
  /** The revision that the file has to have, or 0 if it must not exist; otherwise `ERR_CONFLICT`. */
  readonly ifRevision?: number;
}

/** As in `node:fs`. */
export interface ReaddirOptions extends CallOptions {
  /** All files and directories below, with their relative paths. */
  readonly recursive?: boolean;
  /** A `FileInfo` for each, instead of its name. */
  readonly withFileTypes?: boolean;
}

/** As in `node:fs`. */
export interface RmOptions extends CallOptions {
  /** Needed for a directory. */
  readonly recursive?: boolean;
  /** A missing path is no error. */
  readonly force?: boolean;
}

/** What a `check` does. */
export interface CheckOptions extends CallOptions {
  /** With false it only reports. Default true. */
  readonly repair?: boolean;
  /** Called after each copy that was verified, and each block that was repaired. */
  readonly onProgress?: (progress: CheckProgress) => void;
}

export type FilesSettings = Required<Omit<FilesOptions, keyof CallOptions>>;

const weekMs = 7 * 24 * 3_600_000;

/** @throws CodedError ERR_OPTION_INVALID */
export function settingsOf(options: FilesOptions): FilesSettings {
  const { replicas = 3, blockBytes = 2 ** 20, lostAfterMs = 30_000, scrubEveryMs = weekMs } = options;
  const { idleTimeoutMs = 3_600_000 } = options;
  checkWhole('replicas', replicas, 1, 16);
  checkWhole('blockBytes', blockBytes, 1_024, blockBytesMax);
  checkWhole('lostAfterMs', lostAfterMs, 1_000, weekMs);
  checkWhole('scrubEveryMs', scrubEveryMs, 1_000);
  checkWhole('idleTimeoutMs', idleTimeoutMs, 1_000);
  return { replicas, blockBytes, lostAfterMs, scrubEveryMs, idleTimeoutMs, ttlMs: ttlMsOf(options) };
}

/** As in `node:fs`, an encoding may stand for the options. */
export function optionsOf<Options extends ReadFileOptions>(
  given: Options | BufferEncoding,
): Options | ReadFileOptions {
  return typeof given === 'string' ? { encoding: given } : given;
}

/** @throws CodedError ERR_OPTION_INVALID */
export function encodingOf({ encoding }: ReadFileOptions): BufferEncoding | undefined {
  if (encoding === undefined || encoding === null) return undefined;
  if (Buffer.isEncoding(encoding)) return encoding;
  throw invalid('encoding', encoding, 'an encoding of Buffer, such as utf8');
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkRange({ start = 0, end = Number.POSITIVE_INFINITY }: ReadStreamOptions): void {
  checkWhole('start', start, 0);
  if (end !== Number.POSITIVE_INFINITY) checkWhole('end', end, start);
}
