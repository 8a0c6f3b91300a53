/** The calls of {@link FileSystem} as plain data, for disks that inject faults or record what happens. */

/** The kinds of file system calls. `create` is an `open` that creates the file. */
export type DiskOperationKind =
  | 'open'
  | 'create'
  | 'read'
  | 'write'
  | 'datasync'
  | 'size'
  | 'truncate'
  | 'close'
  | 'list'
  | 'make-directory'
  | 'rename'
  | 'remove'
  | 'sync-directory';

/** A file system call. `bytes` is the size of a read or write, and 0 for other calls. */
export interface DiskOperation {
  readonly kind: DiskOperationKind;
  readonly path: string;
  readonly bytes: number;
}

export function totalBytes(buffers: readonly Uint8Array[]): number {
  let total = 0;
  for (const buffer of buffers) total += buffer.byteLength;
  return total;
}
