/** Opens the disk of a node: its directory, its log and its snapshots, which all of its replicas share. */

import { PageFolders } from '@quorate/consensus/state/pages/page-folder';
import { type Clock, CodedError, type NodeId, type Random } from '@quorate/core';
import { type FileSystem, openNodeDirectory, WriteAheadLog } from '@quorate/storage';
import { missingFiles, readNodeDirectory, SnapshotStore, superblockName } from '@quorate/storage/internal';

export interface NodeStoreOptions {
  readonly clusterId: string;
  readonly node: NodeId;
  readonly fileSystem: FileSystem;
  readonly directory: string;
  /** The disk that this node is known by; undefined while the cluster starts for the first time. */
  readonly diskId: string | undefined;
  /** The id for a blank disk. Default: a random one. */
  readonly firstDiskId?: string | undefined;
  readonly segmentBytes: number;
  /** So much of the log is kept for peers, if the node has a state on disk. */
  readonly keptBytes?: number;
  readonly clock: Clock;
  readonly random: Random;
  /** The log has failed permanently: nothing that waits for it will ever be durable. */
  readonly onFailure: (error: unknown) => void;
  /** Whether the file system is. Default: false. */
  readonly isInMemory?: boolean;
  /** The log waits until the disk has room for more. */
  readonly onFull?: (error: CodedError) => void;
  readonly onSynced?: ((durationMs: number) => void) | undefined;
}

/** The log and the snapshots that all groups of a node share. */
export interface NodeStore {
  readonly diskId: string;
  readonly log: WriteAheadLog;
  readonly snapshots: SnapshotStore;
  readonly pages: PageFolders;
  /** The deleted files that the next start would need, apart from the segment that is being written. */
  missingFiles(): Promise<readonly string[]>;
  /** To be called when every group has its epoch record: from then on a directory without a log is one that was wiped. */
  establish(): Promise<void>;
  close(): Promise<void>;
}

/**
 * Opens the log and the snapshots of a node, after checking that this is the disk that the node is known by: a member on a
 * blank or another disk does not know what it has promised, and must not vote.
 * @throws CodedError ERR_FOREIGN_DATA, ERR_LOG_CORRUPT, ERR_DISK_FULL, ERR_DISK_FAILED
 */
export async function openNodeStore(options: NodeStoreOptions): Promise<NodeStore> {
  const { clusterId, node, fileSystem, directory, diskId, segmentBytes, clock, random } = options;
  const { firstDiskId, onFailure, onFull = () => undefined } = options;
  if (diskId !== undefined) await requireData(fileSystem, directory, diskId);
  const drawn = firstDiskId === undefined ? { random } : { diskId: firstDiskId };
  const disk = await openNodeDirectory({ fileSystem, directory, clusterId, node, ...drawn });
  requireDisk(directory, disk.diskId, diskId ?? firstDiskId ?? disk.diskId);
  const pages = new PageFolders(fileSystem, directory, options.isInMemory);
  const log = await WriteAheadLog.open({
    fileSystem,
    directory: `${directory}/log`,
    diskId: disk.diskId,
    mustExist: disk.isEstablished,
    omitSnapshotted: true,
    keptBytes: async () => ((await pages.exist()) ? (options.keptBytes ?? 0) : 0),
    clock,
    segmentBytes,
    onFailure,
    onFull,
    onSynced: options.onSynced,
  });
  try {
    const snapshots = await SnapshotStore.open({ fileSystem, directory: `${directory}/snapshots` });
    return {
      diskId: disk.diskId,
      log,
      snapshots,
      pages,
      missingFiles: () =>
        missingFiles(fileSystem, () => [
          `${directory}/${superblockName}`,
          ...[log, snapshots, pages].flatMap((part) => part.neededPaths),
        ]),
      establish: () => disk.establish(),
      close: () => log.close().finally(() => pages.close()),
    };
  } catch (error) {
    await log.close();
    throw error;
  }
}

/** Rejects a blank folder where this node has had data before. */
async function requireData(fileSystem: FileSystem, directory: string, expected: string): Promise<void> {
  if ((await readNodeDirectory({ fileSystem, directory })) !== undefined) return;
  throw new CodedError(
    'ERR_LOG_CORRUPT',
    `${directory} is blank; this member's data was on disk ${expected}`,
    { directory, expected },
  );
}

function requireDisk(directory: string, found: string, expected: string): void {
  if (found === expected) return;
  throw new CodedError(
    'ERR_LOG_CORRUPT',
    `${directory} is on disk ${found}; this member's data was on disk ${expected}`,
    { directory, expected, found },
  );
}
