/** Finds out what a directory holds, without starting, locking or changing anything. */

import { CodedError, messageOf } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import { asDiskError, errnoOf, inspectLock } from '@quorate/storage/internal';
import { namesIn, verifyContent } from '../../app/content.ts';
import {
  contentsName,
  identityName,
  manifestName,
  ownNodesOf,
  readIdentity,
  restoringName,
} from '../../membership/cluster-directory.ts';
import { type Platform, realPlatform } from '../../platform/platform.ts';
import { contentsOf, readManifest, summaryOf } from '../backup/manifest.ts';
import { checkPath } from '../backup/options.ts';
import { inspectNode, type NodeFindings } from './inspect-node.ts';
import type { DirectoryReport } from './report.ts';

const superblockName = 'superblock.json';
/** A cluster that runs writes and removes files while they are read, which can look like damage once. */
const readingsInUse = 3;

/**
 * What the directory of a cluster, of one node or of a backup holds. The checksums of logs, snapshots and backups are
 * verified; damage is part of the report.
 * @throws CodedError `ERR_OPTION_INVALID` if it is not a directory; `ERR_DISK_FAILED` if it cannot be listed
 */
export function inspectDirectory(directory: string): Promise<DirectoryReport> {
  return inspectDirectoryOn(realPlatform, directory);
}

export async function inspectDirectoryOn(platform: Platform, directory: string): Promise<DirectoryReport> {
  const path = checkPath('directory', directory);
  const { fileSystem } = platform;
  const plain = { path, problems: [], notes: [] };
  if (!(await exists(platform, path))) return { kind: 'missing', ...plain };
  const names = await namesIn(fileSystem, path);
  if (names.length === 0) return { kind: 'empty', ...plain };
  if (!names.includes(identityName) && (names.includes(manifestName) || names.includes(contentsName)))
    return inspectBackup(fileSystem, path);
  if (names.includes(superblockName)) return inspectCluster(platform, path, undefined);
  return inspectCluster(platform, path, names);
}

async function exists(platform: Platform, path: string): Promise<boolean> {
  try {
    if (await platform.isDirectory(path)) return true;
  } catch (cause) {
    const error = asDiskError(cause, 'open', path);
    if (errnoOf(error) === 'ENOENT') return false;
    throw error;
  }
  throw new CodedError('ERR_OPTION_INVALID', `${path} is not a directory`, { option: 'directory' });
}

/** @param names in the directory; undefined if it is the folder of one node */
async function inspectCluster(
  platform: Platform,
  path: string,
  names: readonly string[] | undefined,
): Promise<DirectoryReport> {
  const { fileSystem } = platform;
  const problems: string[] = [];
  const notes: string[] = [];
  const identity = names?.includes(identityName)
    ? await readIdentity(fileSystem, `${path}/${identityName}`).catch(
        (error) => void problems.push(messageOf(error)),
      )
    : undefined;
  const folders = new Set<string>(identity === undefined ? [] : ownNodesOf(identity));
  for (const name of names ?? []) {
    const inside = await fileSystem.list(`${path}/${name}`).catch((): readonly string[] => []);
    if (inside.includes(superblockName)) folders.add(name);
  }
  if (names?.includes(restoringName))
    problems.push('a restore into this directory was not finished: run the restore again');
  else if (names?.includes(identityName) === false) {
    if (folders.size === 0) return { kind: 'unknown', path, problems, notes };
    problems.push(`${identityName} is missing`);
  }
  const lock = await inspectLock(fileSystem, names === undefined ? `${path}/..` : path).catch(
    () => undefined,
  );
  const isInUse = lock !== undefined && lock.isRunning !== false;
  const nodes = [];
  for (const directory of names === undefined
    ? [path]
    : [...folders].sort().map((name) => `${path}/${name}`)) {
    let found: NodeFindings = await inspectNode(platform, directory, identity);
    for (let reading = 1; isInUse && found.problems.length > 0 && reading < readingsInUse; reading++)
      found = await inspectNode(platform, directory, identity);
    nodes.push(found.report);
    problems.push(...found.problems);
    notes.push(...found.notes);
  }
  if (isInUse && problems.length > 0)
    notes.push('the directory may be in use, and a write in progress can look like damage');
  return { kind: 'cluster', path, identity, lock, nodes, problems, notes };
}

async function inspectBackup(fileSystem: FileSystem, path: string): Promise<DirectoryReport> {
  const problems: string[] = [];
  const note = (error: unknown): undefined => void problems.push(messageOf(error));
  const manifest = await readManifest(fileSystem, path).catch(note);
  if (manifest === undefined)
    return { kind: 'backup', path, summary: undefined, groups: [], problems, notes: [] };
  for (const content of contentsOf(manifest)) await verifyContent(fileSystem, path, content).catch(note);
  const groups = manifest.groups.map(({ number, name, epoch, foundingVersion, index, sizeBytes }) => ({
    number,
    name,
    epoch: epoch.number,
    algorithm: epoch.algorithm,
    members: epoch.members,
    version: epoch.machineVersion ?? foundingVersion,
    level: epoch.level,
    index,
    bytes: sizeBytes,
  }));
  const notes = manifest.missingNodes.map(
    (node) => `${node} did not answer: the files of its service actors are missing`,
  );
  return { kind: 'backup', path, summary: summaryOf(manifest), groups, problems, notes };
}
