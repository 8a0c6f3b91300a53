/** The public surface of `@quorate/storage`. */

export {
  moveDirectory,
  type NodeDirectoryOptions,
  openNodeDirectory,
  readNodeDirectory,
  type Superblock,
} from './directory.ts';
export { asDiskError, diskError, errnoOf } from './disk/disk-error.ts';
export type { DiskOperation, DiskOperationKind } from './disk/disk-operation.ts';
export { DiskReserve } from './disk/disk-reserve.ts';
export { type DiskThread, startDiskThread } from './disk/disk-thread.ts';
export {
  type DiskConditions,
  type FaultCounts,
  type FaultErrno,
  type FaultyFileSystem,
  type FaultyOptions,
  faultyFileSystem,
} from './disk/faulty-file-system.ts';
export {
  type DiskSpace,
  type File,
  type FileSystem,
  type OpenMode,
  sectorBytes,
  writeDurably,
} from './disk/file-system.ts';
export {
  type CrashReport,
  MemoryFileSystem,
  type MemoryFileSystemOptions,
} from './disk/memory-file-system.ts';
export { nodeFileSystem } from './disk/node-file-system.ts';
export { type DiskEvent, type TracingOptions, tracingFileSystem } from './disk/tracing-file-system.ts';
export {
  inspectLock,
  inspectLog,
  type LockInspection,
  type LogInspection,
  listSnapshots,
  type SnapshotFile,
} from './inspection.ts';
export { type DirectoryLock, type DirectoryLockOptions, lockDirectory } from './lock/directory-lock.ts';
export { readSealed, writeSealed } from './sealed-file.ts';
export type { SnapshotPosition } from './snapshot-file.ts';
export {
  type ResumableWriter,
  type SnapshotMeta,
  type SnapshotReader,
  SnapshotStore,
  type SnapshotWriter,
} from './snapshot-store.ts';
export type { Pinning } from './wal/catalog.ts';
export { entryRanges, type SegmentFrame } from './wal/frame-decoding.ts';
export {
  type DropRecord,
  type EntriesRecord,
  type ForgetRecord,
  type HardStateRecord,
  type LogEntry,
  type LogRecord,
  noSnapshots,
  type RecoveredLog,
  type SnapshotEnds,
  type SnapshotRecord,
  type StateHashRecord,
  type TruncateRecord,
} from './wal/record.ts';
export type { TornTail } from './wal/recovery.ts';
export { type SegmentHeader, segmentName, segmentSequence } from './wal/segment.ts';
export {
  type DecodedSegment,
  decodeSegment,
  type SegmentIdentity,
  type SegmentScan,
} from './wal/segment-scan.ts';
export { judgeTail, type TailEvidence, type TailVerdict } from './wal/tail-verdict.ts';
export {
  type LateRecord,
  type LogClock,
  WriteAheadLog,
  type WriteAheadLogOptions,
  type WriteAheadLogStatus,
} from './wal/wal.ts';
