/**
 * The file system as the log and the snapshots use it, and what each call guarantees.
 *
 * The real disk, the one in memory, the faulty one and the tracing one all implement it. Paths are absolute, or
 * relative to the root of the implementation, with `/` between parts.
 *
 * Assumptions about every disk: a write without a later `datasync` may be lost, as a whole or in sectors of 512 bytes,
 * in any order. After a failed `datasync` nothing is known about the writes before it.
 */

/** A disk writes a sector as a whole: after a crash it has either its old or its new content. */
export const sectorBytes = 512;

/** An open file. Positions and sizes are in bytes. */
export interface File {
  /** Reads into `into` from `position`. Resolves with the bytes read, which are fewer only at the end of the file. */
  read(into: Uint8Array, position: number): Promise<number>;
  /**
   * Writes all of `buffers`, one after the other, from `position`. Resolves when the operating system has taken them.
   */
  write(buffers: readonly Uint8Array[], position: number): Promise<void>;
  /** Resolves when everything written to this file before the call survives a power failure (`fdatasync`). */
  datasync(): Promise<void>;
  /** `write` and `datasync` in one call, for disks where each call wakes another thread. See {@link writeDurably}. */
  readonly writeDurably?: (buffers: readonly Uint8Array[], position: number) => Promise<void>;
  sizeBytes(): Promise<number>;
  truncate(sizeBytes: number): Promise<void>;
  /**
   * Resolves when pending calls have ended and the file is closed. Every call after this one, also another `close`,
   * fails with `ERR_DISK_FAILED` and `EBADF`, and does not reach the file.
   */
  close(): Promise<void>;
}

/** Writes `buffers` from `position`. Resolves when they, and everything written before, survive a power failure. */
export function writeDurably(file: File, buffers: readonly Uint8Array[], position: number): Promise<void> {
  return file.writeDurably?.(buffers, position) ?? writeThenSync(file, buffers, position);
}

async function writeThenSync(file: File, buffers: readonly Uint8Array[], position: number): Promise<void> {
  await file.write(buffers, position);
  await file.datasync();
}

/**
 * `read`: must exist. `update`: must exist, for reading and writing. `create`: must not exist, for reading and writing.
 */
export type OpenMode = 'read' | 'update' | 'create';

/**
 * Fails with a `CodedError`: `ERR_DISK_FULL` when no space is left, and otherwise `ERR_DISK_FAILED`. `details.errno`
 * has the system's name, such as `EIO`, `EROFS` or `ENOENT`.
 */
export interface FileSystem {
  open(path: string, mode: OpenMode): Promise<File>;
  /** The names in the directory, sorted; an empty array when it does not exist. */
  list(directory: string): Promise<readonly string[]>;
  /** Makes the directory and its parents. They survive a power failure once this resolves. */
  makeDirectory(directory: string): Promise<void>;
  /** Renames atomically, replacing `to`. Survives a power failure only after `syncDirectory` of the parent. */
  rename(from: string, to: string): Promise<void>;
  /** Removes a file or an empty directory, if it exists. */
  remove(path: string): Promise<void>;
  /** Resolves when created, renamed and removed names in `directory` survive a power failure. */
  syncDirectory(directory: string): Promise<void>;
  /** The space of the disk that holds `path`. A disk without a fixed size does not have this call. */
  readonly space?: ((path: string) => Promise<DiskSpace>) | undefined;
}

/** The size of a disk, and how much of it an unprivileged process can still use. */
export interface DiskSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

/** Undefined if the disk does not tell: some file systems report a size of 0, or an error. */
export async function knownSpace(fileSystem: FileSystem, path: string): Promise<DiskSpace | undefined> {
  const space = await fileSystem.space?.(path).catch(() => undefined);
  return space?.totalBytes === 0 ? undefined : space;
}
