/** Reads a log, snapshots and a lock as they are: nothing is locked, repaired or removed. */
import { resolve } from 'node:path';
import type { FileSystem } from './disk/file-system.ts';
import { isKernelLockHeld } from './lock/kernel-lock.ts';
import { holderStateIn, nameOf, recordedHolder } from './lock/lock-claim.ts';
import { describeSelf, isHolderRunning } from './lock/lock-holder.ts';
import {
  blockPayloadBytes,
  readBlocks,
  readSnapshotSize,
  type SnapshotPosition,
  snapshotSeed,
} from './snapshot-file.ts';
import { parseName } from './snapshot-store.ts';
import type { RecoveredLog } from './wal/record.ts';
import { readLog, recoverEntries, type TornTail } from './wal/recovery.ts';
import type { SegmentPlace } from './wal/segment.ts';

/** The result of {@link inspectLog}. */
export interface LogInspection {
  readonly segments: number;
  /** One item per group and epoch, sorted. `lastIndex` is 0 if there are no entries. */
  readonly logs: readonly (Omit<RecoveredLog, 'entries'> & { readonly lastIndex: number })[];
  /** The torn tail that the next start would remove, if there is one. */
  readonly torn: TornTail | undefined;
  /** Reads the entries of a group that are not in its newest snapshot. */
  entriesOf(group: number): Promise<readonly RecoveredLog[]>;
}

/**
 * Reads and verifies all segments of a log without changing them.
 * @throws CodedError for the same reasons as {@link WriteAheadLog.open}.
 */
export async function inspectLog(place: SegmentPlace): Promise<LogInspection> {
  const { catalog, segments, torn } = await readLog(place);
  return {
    segments: segments.length,
    logs: catalog.checkpoints(),
    torn,
    entriesOf: (group) => recoverEntries(place, catalog, segments, { group, above: 'snapshot' }),
  };
}

/** A snapshot file that {@link listSnapshots} found. */
export interface SnapshotFile extends SnapshotPosition {
  readonly path: string;
  /**
   * Yields the contents of the snapshot.
   * @throws CodedError `ERR_LOG_CORRUPT` on reaching a damaged part.
   */
  read(): AsyncGenerator<Uint8Array>;
}

const blocksAtOnce = 16;

/** Lists the completed snapshot files in a directory, without reading them. */
export async function listSnapshots(
  fileSystem: FileSystem,
  directory: string,
): Promise<readonly SnapshotFile[]> {
  return (await fileSystem.list(directory)).flatMap((name) => {
    const position = parseName(name);
    const path = `${directory}/${name}`;
    return position === undefined
      ? []
      : { ...position, path, read: () => contentOf(fileSystem, path, position) };
  });
}

async function* contentOf(
  fileSystem: FileSystem,
  path: string,
  position: SnapshotPosition,
): AsyncGenerator<Uint8Array> {
  const file = await fileSystem.open(path, 'read');
  try {
    const from = {
      path,
      seed: snapshotSeed(position),
      sizeBytes: await readSnapshotSize(file, path, position),
    };
    const blocks = Math.ceil(from.sizeBytes / blockPayloadBytes);
    for (let first = 0; first < blocks; first += blocksAtOnce)
      yield* await readBlocks(file, from, { first, count: Math.min(blocksAtOnce, blocks - first) });
  } finally {
    await file.close();
  }
}

/** The process that holds a directory lock, according to the lock's record. */
export interface LockInspection {
  readonly pid: number | undefined;
  readonly host: string | undefined;
  /** Whether the process is running, or `undefined` if this machine cannot determine that. */
  readonly isRunning: boolean | undefined;
}

/** Describes the holder of a directory's lock. Resolves with `undefined` if the directory has no lock. */
export async function inspectLock(
  fileSystem: FileSystem,
  directory: string,
): Promise<LockInspection | undefined> {
  if (!(await fileSystem.list(directory)).includes(nameOf(0))) return undefined;
  const holder = await recordedHolder(directory);
  const isRunning = holder?.hasKernelLock
    ? await isKernelLockHeld(directory)
    : await holderStateIn(resolve(directory)).then(
        (state) => (state === 'unknown' ? undefined : state === 'alive'),
        // The socket of another user cannot be tried, but its process can be seen.
        async () => holder && isHolderRunning(holder, await describeSelf()),
      );
  return { pid: holder?.pid, host: holder?.host, isRunning };
}
