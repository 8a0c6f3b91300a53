/** The options of `Files` and its methods, and their validation. */
import type { CallOptions } from '@quorate/consensus';
import { checkWhole, invalid } from '../format/limits.ts';
import { ttlMsOf } from '../lease/lease-keeper.ts';
import type { CheckProgress } from './check-report.ts';
import { smallFileBytesMax } from './manifest.ts';
import { blockBytesMax } from './node/block-disk.ts';

/**
 * Options for {@link Files.open}. `lostAfterMs` and `scrubEveryMs` configure the background repair of the
 * whole store; the others apply only to this object.
 */
export interface FilesOptions extends CallOptions {
  /** The number of copies of each block, from 1 to 16, for the files that this object writes. Default: 3. */
  readonly replicas?: number;
  /**
   * The block size, from 1 KiB to 8 MiB. A file can have up to 25,000 blocks. Default: 1 MiB, and 2 MiB after the first
   * 16 MiB of a write.
   */
  readonly blockBytes?: number;
  /**
   * Files up to this size are kept in the replicated state of every member instead of in blocks on the disks,
   * which is much faster. From 0 to 64 KiB. Default: 4 KiB, or 0 if `replicas` or `blockBytes` is given.
   */
  readonly smallFileBytes?: number;
  /**
   * How much memory the small files of the whole store may take on each member, up to 1 GiB. Each counts as its
   * size plus 512 bytes. Beyond that, this object stores small files in blocks. Default: 64 MiB.
   */
  readonly smallFilesBudgetBytes?: number;
  /**
   * How long a node can be unresponsive before its copies are recreated on other nodes, from 1 second to 7
   * days. Default: 30,000.
   */
  readonly lostAfterMs?: number;
  /** The period in which each node verifies all of its blocks once. At least 1 second. Default: 7 days. */
  readonly scrubEveryMs?: number;
  /**
   * How long uploads and readers outlive a process that has died or stalled, from 1 second to 1 hour.
   * Default: 10,000.
   */
  readonly ttlMs?: number;
  /**
   * How long a stream can be idle. After this time, an upload that has received no data fails, and a read
   * stream that is not being read releases its version of the file. At least 1 second. Default: 1 hour.
   */
  readonly idleTimeoutMs?: number;
}

type Chunk = string | ArrayBufferView;

/**
 * The contents to write: a string, bytes, or an iterable or async iterable of these. That includes Node
 * streams and web streams.
 */
export type FileData = Chunk | Iterable<Chunk> | AsyncIterable<Chunk>;

/** Options for {@link Files.readFile}. */
export interface ReadFileOptions extends CallOptions {
  /** Decodes the contents as text in this encoding. By default, the result is bytes. */
  readonly encoding?: BufferEncoding | null | undefined;
  /**
   * Reads only the version of the file that has this revision, such as the one that `stat` described. If the
   * file has been replaced or removed since, the read fails with `ERR_CONFLICT` before it delivers any data.
   */
  readonly ifRevision?: number;
}

/** Options for {@link Files.createReadStream}. */
export interface ReadStreamOptions extends ReadFileOptions {
  /** The offset of the first byte to read. Default: 0. */
  readonly start?: number | undefined;
  /** The offset of the last byte to read, inclusive. Default: the end of the file. */
  readonly end?: number | undefined;
}

/** Options for {@link Files.writeFile}, {@link Files.appendFile} and {@link Files.createWriteStream}. */
export interface WriteFileOptions extends CallOptions {
  /** The encoding of data that is given as strings. Default: `'utf8'`. */
  readonly encoding?: BufferEncoding | null | undefined;
  /**
   * Makes the write a compare-and-set: it succeeds only if the file has this revision, and otherwise fails
   * with `ERR_CONFLICT`. Pass 0 to require that the file does not exist.
   */
  readonly ifRevision?: number;
}

/** Options for {@link Files.readdir}. */
export interface ReaddirOptions extends CallOptions {
  /** Whether to list all files and directories below the path, by their relative paths. Default: `false`. */
  readonly recursive?: boolean;
  /** Whether to return a {@link FileInfo} for each entry instead of its name. Default: `false`. */
  readonly withFileTypes?: boolean;
}

/** Options for {@link Files.rm}. */
export interface RmOptions extends CallOptions {
  /** Must be `true` to remove a directory. Default: `false`. */
  readonly recursive?: boolean;
  /** Whether to ignore a path that does not exist. Default: `false`. */
  readonly force?: boolean;
}

/** Options for {@link Files.check}. */
export interface CheckOptions extends CallOptions {
  /** Pass `false` to report problems without changing any block. Default: `true`. */
  readonly repair?: boolean;
  /** Called after each copy has been verified, and after each block has been repaired. */
  readonly onProgress?: (progress: CheckProgress) => void;
}

export type FilesSettings = Required<Omit<FilesOptions, keyof CallOptions>> & {
  readonly laterBlockBytes: number;
};

const weekMs = 7 * 24 * 3_600_000;

/** @throws CodedError ERR_OPTION_INVALID */
export function settingsOf(options: FilesOptions): FilesSettings {
  const { replicas = 3, blockBytes = 2 ** 20, lostAfterMs = 30_000, scrubEveryMs = weekMs } = options;
  const { idleTimeoutMs = 3_600_000, smallFilesBudgetBytes = 64 * 2 ** 20 } = options;
  // An app that has said how its files are split and copied gets exactly that.
  const { smallFileBytes = (options.replicas ?? options.blockBytes) === undefined ? 4_096 : 0 } = options;
  checkWhole('replicas', replicas, 1, 16);
  checkWhole('blockBytes', blockBytes, 1_024, blockBytesMax);
  checkWhole('smallFileBytes', smallFileBytes, 0, smallFileBytesMax);
  checkWhole('smallFilesBudgetBytes', smallFilesBudgetBytes, 0, 2 ** 30);
  checkWhole('lostAfterMs', lostAfterMs, 1_000, weekMs);
  checkWhole('scrubEveryMs', scrubEveryMs, 1_000);
  checkWhole('idleTimeoutMs', idleTimeoutMs, 1_000);
  return {
    replicas,
    blockBytes,
    laterBlockBytes: options.blockBytes ?? 2 * blockBytes,
    smallFileBytes,
    smallFilesBudgetBytes,
    lostAfterMs,
    scrubEveryMs,
    idleTimeoutMs,
    ttlMs: ttlMsOf(options),
  };
}

/** As in `node:fs`, an encoding can be passed in place of the options. */
export function optionsOf<Options extends ReadFileOptions>(
  given: Options | BufferEncoding,
): Options | ReadFileOptions {
  return typeof given === 'string' ? { encoding: given } : given;
}

/** @throws CodedError ERR_OPTION_INVALID */
export function encodingOf({ encoding }: ReadFileOptions): BufferEncoding | undefined {
  if (encoding === undefined || encoding === null) return undefined;
  if (Buffer.isEncoding(encoding)) return encoding;
  throw invalid('encoding', encoding, 'a Buffer encoding, such as utf8');
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkRange({ start = 0, end = Number.POSITIVE_INFINITY }: ReadStreamOptions): void {
  checkWhole('start', start, 0);
  if (end !== Number.POSITIVE_INFINITY) checkWhole('end', end, start);
}
