/**
 * Makes the directory of a new cluster from a backup.
 *
 * The identity is written first, under another name, and renamed to `cluster.json` when all else is durable. Until then
 * no cluster starts there, and the next restore knows which folders are its to remove.
 */

import { dirname } from 'node:path';
import { checkProtocols } from '@quorate/consensus/algorithm';
import { checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { groupsMax } from '@quorate/consensus/format/tuning';
import { saveSnapshot } from '@quorate/consensus/replica/snapshots/state-file';
import { type CodedError, invariant, type NodeId, optionInvalid } from '@quorate/core';
import { abortedBy, failureIn, mapSettled } from '@quorate/core/internal';
import { type FileSystem, openNodeDirectory, WriteAheadLog } from '@quorate/storage';
import { asDiskError, checkFileName, SnapshotStore } from '@quorate/storage/internal';
import {
  type Content,
  checkedChunks,
  namesIn,
  notEmpty,
  pathOf,
  syncParents,
  writeChunks,
} from '../../app/content.ts';
import { isMemoryFile, memoryFileName } from '../../app/service-memories.ts';
import {
  type ClusterIdentity,
  identityName,
  readIdentity,
  restoringName,
  writeIdentity,
} from '../../membership/cluster-directory.ts';
import { type Platform, platformOf } from '../../platform/platform.ts';
import { countFromOf } from './count-from.ts';
import { type BackupFile, type BackupSummary, type Manifest, readManifest, summaryOf } from './manifest.ts';
import { checkPath, checkProgressListener, type RestoreOptions, type RestoreProgress } from './options.ts';
import { type RestoredGroup, restoredGroups } from './restored-groups.ts';

/** The cluster that a restore has made. */
export interface RestoreSummary {
  readonly clusterId: string;
  /** Positions, session ids, and the revisions, leases and tokens of the services are above this from now on. */
  readonly countFrom: number;
  readonly backup: BackupSummary;
  /** Only with `postgres.actors: 'rows'`: the names of the actors that are now kept in rows. */
  readonly inRows?: readonly string[];
  /** Likewise: the app's named groups that stay in the log, which include all actors with a `version`. */
  readonly inLog?: readonly string[];
}

type Read = (content: Content) => AsyncIterable<Uint8Array>;

/** With `postgres` or `etcd`, `restorePrefix` runs instead. They are listed for the error about an unknown option. */
const optionNames = [
  'directory',
  'postgres',
  'etcd',
  'countFrom',
  'protocols',
  'takeOverLock',
  'signal',
  'onProgress',
];
/** The cluster continues with segments of its own size. */
const segmentBytes = 64 * 1024;

/** See `Cluster.restore`. */
export async function restore(folder: string, options: RestoreOptions): Promise<RestoreSummary> {
  const source = checkPath('folder', folder);
  checkOptionNames(options, optionNames);
  const directory = checkPath('directory', options.directory);
  const tell = checkProgressListener(options.onProgress);
  const protocols = checkProtocols(options.protocols);
  const { signal, takeOverLock = false } = options;
  if (typeof takeOverLock !== 'boolean') throw optionInvalid('takeOverLock', takeOverLock, 'true or false');
  requireWanted(signal);

  const platform = platformOf(options);
  const { fileSystem } = platform;
  const manifest = await readManifest(fileSystem, source);
  const countFrom = countFromOf(manifest, platform.clock.wallMs(), options.countFrom);
  const { identity, write } = await planRestore(platform, manifest, { countFrom, protocols });
  const lock = await platform.lockDirectory(directory, { takeOverLock });
  try {
    await write(directory, identity, { pathOf: (content) => pathOf(source, content), signal, tell });
    await finishRestore(fileSystem, directory);
  } finally {
    await lock.release();
  }
  return { clusterId: identity.clusterId, countFrom, backup: summaryOf(manifest) };
}

/** Where a restore reads the contents of its manifest, and whom it informs. */
interface RestoreSource {
  readonly pathOf: (content: Content) => string;
  readonly signal: AbortSignal | undefined;
  readonly tell?: (progress: RestoreProgress) => void;
}

export interface PlannedRestore {
  /** Of the new cluster, without addresses. */
  readonly identity: ClusterIdentity;
  /** Fills the locked directory. No cluster starts there before {@link finishRestore}. */
  write(directory: string, identity: ClusterIdentity, source: RestoreSource): Promise<void>;
}

/** Draws the ids of the new cluster and its disks. @throws CodedError as `restoredGroups` */
export async function planRestore(
  platform: Platform,
  manifest: Manifest,
  { countFrom, protocols }: { readonly countFrom: number; readonly protocols: ReadonlyMap<string, string> },
): Promise<PlannedRestore> {
  const { fileSystem } = platform;
  // The backup may come from another platform. On Windows, a backslash in a name could lead out of the directory.
  for (const node of manifest.members) checkFileName('backup (a member)', node);
  for (const { path } of manifest.files)
    for (const name of path.split('/')) checkFileName('backup (a file)', name);
  const disks = new Map(manifest.members.map((node) => [node, platform.randomBytes(16).toString('hex')]));
  const groups = await restoredGroups(manifest, disks, protocols, platform);
  const memories = manifest.memories.map((saved) => ({ ...saved, path: memoryFileName(saved.name, saved) }));
  const write: PlannedRestore['write'] = async (directory, identity, source) => {
    const nodes = [...disks].map(([node, diskId]) => ({
      node,
      diskId,
      clusterId: identity.clusterId,
      directory: `${directory}/${node}`,
      groups: groups.filter(({ epoch }) => epoch.members.includes(node)),
      files: manifest.files.filter((file) => file.node === node),
    }));
    const contents: Content[] = nodes.flatMap((node) => [
      ...node.groups.flatMap(({ saved, snapshot }) => (snapshot ? [saved] : [])),
      ...node.files,
    ]);
    const read = readerOf(fileSystem, [...contents, ...memories], source);
    await removeUnfinished(platform, directory);
    await writeIdentity(fileSystem, directory, identity, restoringName);
    try {
      const failure = failureIn(
        await mapSettled(nodes, nodes.length, (node) => writeNode(platform, node, read)),
      );
      if (failure !== undefined) throw failure.reason;
      await writeFiles(fileSystem, directory, memories, read);
      await syncParents(fileSystem, directory);
      requireWanted(source.signal);
    } catch (error) {
      // The caller has to see why the restore failed. What could not be removed is visibly unfinished.
      await removeUnfinished(platform, directory).catch(() => undefined);
      throw error;
    }
  };
  return { identity: identityOf(platform.randomUuid(), groups, countFrom), write };
}

export async function finishRestore(fileSystem: FileSystem, directory: string): Promise<void> {
  await fileSystem.rename(`${directory}/${restoringName}`, `${directory}/${identityName}`);
  await fileSystem.syncDirectory(directory);
}

function readerOf(fileSystem: FileSystem, all: readonly Content[], source: RestoreSource): Read {
  const totalBytes = all.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  let bytes = 0;
  return async function* (content) {
    for await (const chunk of checkedChunks(fileSystem, source.pathOf(content), content)) {
      requireWanted(source.signal);
      yield chunk;
      bytes += chunk.byteLength;
      source.tell?.({ bytes, totalBytes });
    }
  };
}

export function requireWanted(signal: AbortSignal | undefined): void {
  if (signal?.aborted !== true) return;
  throw abortedBy(signal, 'nothing was restored: aborted');
}

function identityOf(clusterId: string, groups: readonly RestoredGroup[], countFrom: number): ClusterIdentity {
  invariant(groups[0] !== undefined, 'a backup has group 0');
  const { number, algorithm, acceptQuorum, members, disks } = groups[0].epoch;
  return {
    clusterId,
    epoch: number,
    algorithm,
    ...(acceptQuorum === undefined ? {} : { acceptQuorum }),
    groups: groups.filter(({ saved }) => saved.number < groupsMax).length,
    members,
    joining: [],
    disks: Object.fromEntries(disks),
    countFrom,
  };
}

/** Removes what an unfinished restore has left. @throws CodedError ERR_FOREIGN_DATA if there is anything else */
export async function removeUnfinished(
  { fileSystem, removeTree }: Platform,
  directory: string,
): Promise<void> {
  const names = await namesIn(fileSystem, directory);
  const marker = `${directory}/${restoringName}`;
  const written: readonly string[] = names.includes(restoringName)
    ? [...(await readIdentity(fileSystem, marker)).members, ...names.filter(isMemoryFile)]
    : [];
  const others = names.filter((name) => !name.startsWith('lock.') && !name.startsWith(restoringName));
  const found = others.includes(identityName) ? identityName : others.find((name) => !written.includes(name));
  if (found !== undefined) throw notEmpty(directory, found, 'a restore');
  for (const name of others) {
    await removeTree(`${directory}/${name}`).catch((error: unknown) => {
      throw asDiskError(error, 'remove', `${directory}/${name}`);
    });
  }
  await fileSystem.syncDirectory(directory);
  await fileSystem.remove(marker);
}

interface RestoredNode {
  readonly clusterId: string;
  readonly node: NodeId;
  readonly diskId: string;
  readonly directory: string;
  readonly groups: readonly RestoredGroup[];
  readonly files: readonly BackupFile[];
}

async function writeNode(platform: Platform, restored: RestoredNode, read: Read): Promise<void> {
  const { fileSystem } = platform;
  const { clusterId, node, diskId, directory, groups, files } = restored;
  const disk = await openNodeDirectory({ fileSystem, directory, clusterId, node, diskId });
  const snapshots = await SnapshotStore.open({ fileSystem, directory: `${directory}/snapshots` });
  for (const { saved, snapshot } of groups)
    if (snapshot !== undefined) await saveSnapshot(snapshots, snapshot, read(saved));
  await writeLog(platform, restored);
  await writeFiles(fileSystem, `${directory}/services`, files, read);
  await disk.establish();
}

async function writeLog(
  { fileSystem, clock }: Platform,
  { directory, diskId, groups }: RestoredNode,
): Promise<void> {
  let settle: (failure?: CodedError) => void = () => undefined;
  const written = new Promise<CodedError | undefined>((resolve) => {
    settle = resolve;
  });
  const place = { fileSystem, directory: `${directory}/log`, diskId };
  const log = await WriteAheadLog.open({ ...place, clock, segmentBytes, onFailure: settle });
  for (const { records } of groups) log.append(records, () => undefined);
  log.append([], () => settle());
  const failure = await written;
  await log.close();
  if (failure !== undefined) throw failure;
}

async function writeFiles(
  fileSystem: FileSystem,
  root: string,
  files: readonly Omit<BackupFile, 'node'>[],
  read: Read,
): Promise<void> {
  const folders = new Set(files.map(({ path }) => dirname(`${root}/${path}`)));
  for (const folder of folders) await fileSystem.makeDirectory(folder);
  for (const saved of files) {
    const file = await fileSystem.open(`${root}/${saved.path}`, 'create');
    try {
      await writeChunks(file, read(saved));
      await file.datasync();
    } finally {
      await file.close();
    }
  }
  for (const folder of folders) await fileSystem.syncDirectory(folder);
}
