/**
 * The directory of a node. Its superblock names the cluster, the node and the disk.
 *
 * The disk id is generated once, with the superblock. It lets a node reject another node's data, and a node whose
 * disk was replaced by a blank one does not vote as if it remembered its promises.
 */
import { CodedError, type Random } from '@quorate/core';
import { errnoOf } from './disk/disk-error.ts';
import type { FileSystem } from './disk/file-system.ts';
import { readSealed, sealBroken, writeSealed } from './sealed-file.ts';

/** The contents of the superblock, the file that identifies a node's directory. */
export interface Superblock {
  readonly clusterId: string;
  readonly node: string;
  readonly diskId: string;
  /** Whether a log was created in the directory. If so, a missing log means that it was deleted. */
  readonly isEstablished: boolean;
}

/** A node directory that was opened. */
export interface NodeDirectory {
  readonly diskId: string;
  /** Whether the superblock is new. */
  readonly created: boolean;
  readonly isEstablished: boolean;
  /**
   * Notes durably that the log exists. A first start may be interrupted between the superblock and the log, so a
   * missing log is an error only after this.
   */
  establish(): Promise<void>;
}

/** Options of {@link openNodeDirectory}: the expected owner of the directory, and the disk ID to use if it is new. */
export type NodeDirectoryOptions = {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly clusterId: string;
  readonly node: string;
} & (
  | { /** The disk ID for a new directory. */ readonly diskId: string }
  | { /** Generates the disk ID for a new directory. */ readonly random: Random }
);

export const superblockName = 'superblock.json';
const formatVersion = 1;

/**
 * Opens a node's directory. If it is empty, creates a superblock, which is durable when the promise resolves.
 * @throws CodedError `ERR_FOREIGN_DATA` if the directory belongs to another cluster or node, has an unsupported
 * format, or has files but no superblock.
 * @throws CodedError `ERR_LOG_CORRUPT` if the superblock is damaged. File system errors are passed through.
 */
export async function openNodeDirectory(options: NodeDirectoryOptions): Promise<NodeDirectory> {
  const { fileSystem, directory, clusterId, node } = options;
  await fileSystem.makeDirectory(directory);
  const found = await readNodeDirectory({ fileSystem, directory });
  if (found !== undefined) {
    requireSame(directory, 'cluster', { found: found.clusterId, expected: clusterId });
    requireSame(directory, 'node', { found: found.node, expected: node });
  }
  const drawn = (): string => ('diskId' in options ? options.diskId : drawDiskId(options.random));
  const superblock = found ?? { clusterId, node, diskId: drawn(), isEstablished: false };
  if (found === undefined) await writeSuperblock(fileSystem, directory, superblock);
  // A first start that was killed may have left the superblock unsynced, and the log must not outlast it.
  else if (!found.isEstablished) await fileSystem.syncDirectory(directory);
  return {
    diskId: superblock.diskId,
    created: found === undefined,
    isEstablished: superblock.isEstablished,
    async establish() {
      if (superblock.isEstablished) return;
      await writeSuperblock(fileSystem, directory, { ...superblock, isEstablished: true });
    },
  };
}

/**
 * Reads the superblock of a directory. Resolves with `undefined` if the directory is empty or does not exist.
 * @throws CodedError for the same reasons as {@link openNodeDirectory}.
 */
export async function readNodeDirectory(options: {
  readonly fileSystem: FileSystem;
  readonly directory: string;
}): Promise<Superblock | undefined> {
  const { fileSystem, directory } = options;
  const path = `${directory}/${superblockName}`;
  const found = await readSealed(fileSystem, path);
  if (found !== undefined) return parseSuperblock(found, path);
  const names = await fileSystem.list(directory);
  // A first start that was interrupted may leave locks and unfinished files.
  const others = names.filter((name) => !name.startsWith('lock.') && !name.endsWith('.tmp'));
  if (others.length === 0) return undefined;
  throw new CodedError('ERR_FOREIGN_DATA', `${directory} contains ${others[0]} but no superblock`, {
    directory,
    found: others[0],
    expected: superblockName,
  });
}

/**
 * Renames a directory. On overlayfs, a directory from a container image cannot be renamed, so its files are moved one
 * by one instead. The superblock goes first, so that the remaining files cannot be mistaken for a node's data.
 */
export async function moveDirectory(fileSystem: FileSystem, from: string, to: string): Promise<void> {
  try {
    return await fileSystem.rename(from, to);
  } catch (error) {
    if (errnoOf(error) !== 'EXDEV') throw error;
  }
  await fileSystem.makeDirectory(to);
  const names = await fileSystem.list(from);
  const others = names.filter((name) => name !== superblockName);
  for (const some of [names.filter((name) => name === superblockName), others]) {
    for (const name of some) await moveDirectory(fileSystem, `${from}/${name}`, `${to}/${name}`);
    await fileSystem.syncDirectory(to);
    await fileSystem.syncDirectory(from);
  }
  await fileSystem.remove(from);
}

function requireSame(
  directory: string,
  what: 'cluster' | 'node',
  { found, expected }: { readonly found: string; readonly expected: string },
): void {
  if (found === expected) return;
  throw new CodedError(
    'ERR_FOREIGN_DATA',
    `${directory} belongs to ${what} ${JSON.stringify(found)}, not to ${JSON.stringify(expected)}`,
    { directory, what, found, expected },
  );
}

function drawDiskId(random: Random): string {
  let diskId = '';
  for (let part = 0; part < 4; part++)
    diskId += random
      .below(2 ** 32)
      .toString(16)
      .padStart(8, '0');
  return diskId;
}

function parseSuperblock(found: Readonly<Record<string, unknown>>, path: string): Superblock {
  const { format, cluster, node, disk, established } = found;
  if (format !== formatVersion) {
    throw new CodedError(
      'ERR_FOREIGN_DATA',
      `${path} has format ${String(format)}, this build reads ${formatVersion}`,
      { path, found: format, expected: formatVersion },
    );
  }
  if (typeof cluster !== 'string' || typeof node !== 'string' || typeof disk !== 'string') {
    throw sealBroken(path, 'the cluster, node or disk ID is missing');
  }
  return { clusterId: cluster, node, diskId: disk, isEstablished: established === true };
}

function writeSuperblock(fileSystem: FileSystem, directory: string, block: Superblock): Promise<void> {
  const place = { directory, name: superblockName };
  return writeSealed(fileSystem, place, {
    format: formatVersion,
    cluster: block.clusterId,
    node: block.node,
    disk: block.diskId,
    established: block.isEstablished,
  });
}
