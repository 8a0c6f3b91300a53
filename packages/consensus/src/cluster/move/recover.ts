/**
 * Makes a new cluster of one member from the directory of a member that has outlived its majority.
 *
 * It takes a backup of the survivor and restores it. The original is retired when the new directory is complete, and before
 * that directory can start. So at no moment can both run, and a repeated call finishes an interrupted one.
 */
import { createHash } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { CodedError, type NodeId, optionInvalid, systemClock } from '@quorate/core';
import { lockDirectory, nodeFileSystem, readNodeDirectory } from '@quorate/storage';
import { checkProtocols } from '../../algorithm.ts';
import { ownNodesOf, readIdentity, restoringName, retire } from '../../membership/cluster-directory.ts';
import { loadMachine } from '../../node/node-machines.ts';
import {
  requireNotReplaced,
  type SurvivorParts,
  survivingFiles,
  survivingGroups,
} from '../../node/survivor.ts';
import { withRegistered } from '../app-modules.ts';
import { BackupFolder } from '../backup/backup-folder.ts';
import { type Content, pathOf } from '../backup/content.ts';
import { countFromOf } from '../backup/count-from.ts';
import type { BackupFile, BackupGroup, Manifest } from '../backup/manifest.ts';
import { lackingFiles } from '../backup/needed-files.ts';
import { finishRestore, planRestore, removeUnfinished, requireWanted } from '../backup/restore.ts';
import { checkModule, checkModules } from '../options.ts';
import { type Move, withSource } from './source-directory.ts';
import { identityOfMember } from './split.ts';

export interface RecoverOptions {
  /** The member to recover from. Default: the only one that has a folder in the directory. */
  readonly from?: string | undefined;
  /** As for `Cluster.start`. */
  readonly stateMachine?: URL | undefined;
  readonly stateMachines?: Readonly<Record<string, URL>> | undefined;
  readonly protocols?: Readonly<Record<string, URL>> | undefined;
  /** As for `Cluster.restore`. */
  readonly countFrom?: number | undefined;
  readonly signal?: AbortSignal;
  /** Called before anything is changed. It throws to cancel the recovery. */
  readonly confirm: (plan: RecoveryPlan) => Promise<void>;
}

/** What the survivor has, and what it lacks. */
export interface RecoveryPlan {
  readonly member: string;
  /** The other members of the cluster, as the survivor last knew them. */
  readonly formerMembers: readonly string[];
  /** The time of the latest command in any group; 0 without one. */
  readonly lastWriteMs: number;
  readonly groups: readonly {
    readonly name: string;
    readonly lastIndex: number;
    readonly lastWriteMs: number;
  }[];
  /** The names of the groups of which the survivor has no replica. */
  readonly lostGroups: readonly string[];
  /** The files of which it lacks a block. */
  readonly lostFiles: readonly string[];
}

export interface RecoverySummary extends RecoveryPlan {
  readonly clusterId: string;
  readonly countFrom: number | undefined;
}

/** A restore leaves names that begin with that of its marker alone. */
const scratchName = `${restoringName}.states`;

/** @throws CodedError as `withSource`, `survivingGroups` and `Cluster.restore` */
export function recover(
  directory: string,
  out: string,
  options: RecoverOptions,
  fileSystem = nodeFileSystem(),
): Promise<RecoverySummary> {
  return withSource(fileSystem, { by: 'recover', directory, out }, async (move) => {
    const survivor = await survivorOf(move, options);
    await requireUnfinished(move);
    await requireNotReplaced(survivor);
    const scratch = `${move.out}/${scratchName}`;
    const removeScratch = () => rm(scratch, { recursive: true, force: true });
    const lock = await lockDirectory(move.out);
    try {
      if (move.retirement === undefined) await removeUnfinished(fileSystem, move.out);
      await removeScratch();
      const plan = await write(move, survivor, scratch, options).finally(removeScratch);
      const { clusterId, countFrom } = await readIdentity(fileSystem, `${move.out}/${restoringName}`);
      await retire(fileSystem, move.directory, move.identity, {
        by: 'recover',
        out: move.out,
        successor: clusterId,
      });
      await finishRestore(fileSystem, move.out);
      return { ...plan, clusterId, countFrom };
    } finally {
      await lock.release();
    }
  });
}

/** A retired directory may only finish the recovery that retired it. Any other would make a second cluster. */
async function requireUnfinished({ fileSystem, directory, out, retirement }: Move): Promise<void> {
  if (retirement === undefined) return;
  if ((await fileSystem.list(out)).includes(restoringName)) {
    const { clusterId } = await readIdentity(fileSystem, `${out}/${restoringName}`);
    if (clusterId === retirement.successor) return;
  }
  const line = `${directory} has already been recovered into ${out}: start the member on that directory`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { directory, out });
}

async function survivorOf(move: Move, options: RecoverOptions): Promise<SurvivorParts> {
  const { fileSystem, directory, identity } = move;
  const present: NodeId[] = [];
  for (const node of ownNodesOf(identity)) {
    const found = await readNodeDirectory({ fileSystem, directory: `${directory}/${node}` }).catch(
      () => 'damaged',
    );
    if (found !== undefined) present.push(node);
  }
  if (present.length === 0)
    throw new CodedError('ERR_NOT_FOUND', `${directory} holds the data of no member`, { directory });
  const from = options.from ?? (present.length === 1 ? present[0] : undefined);
  const node = present.find((one) => one === from);
  if (node === undefined)
    throw optionInvalid('from', from, `the member to recover from: ${present.join(', ')}`);
  const { stateMachine, stateMachines = {} } = options;
  const own = stateMachine === undefined ? undefined : checkModule('stateMachine', stateMachine).href;
  const named = withRegistered(checkModules(stateMachines));
  return {
    ...{ fileSystem, directory: `${directory}/${node}`, node, clock: systemClock },
    ...{ clusterId: identity.clusterId, groups: identity.groups, countFrom: identity.countFrom },
    diskId: identity.disks?.[node],
    async loadMachine(key) {
      const module = key === undefined ? own : named.get(key);
      return module === undefined ? undefined : loadMachine(module);
    },
  };
}

/** Writes the new directory, except for the last step of a restore. */
async function write(
  move: Move,
  survivor: SurvivorParts,
  scratch: string,
  options: RecoverOptions,
): Promise<RecoveryPlan> {
  const { fileSystem, identity } = move;
  const { node, directory } = survivor;
  const { signal } = options;
  const protocols = checkProtocols(options.protocols);
  const { manifest, plan } = await survey(survivor, scratch, signal);
  // The earlier attempt was confirmed, and has written everything.
  if (move.retirement !== undefined) return plan;
  const countFrom = countFromOf(manifest, systemClock.wallMs(), options.countFrom);
  const restore = await planRestore(fileSystem, manifest, { countFrom, protocols });
  await options.confirm(plan);
  const recovered = { ...restore.identity, recoveredFrom: identity.clusterId };
  // The files are read where they are, so that they need room only once.
  const files = new Map(manifest.files.map(({ sha256, path }) => [sha256, `${directory}/services/${path}`]));
  await restore.write(move.out, identity.here === undefined ? recovered : identityOfMember(recovered, node), {
    pathOf: (content: Content) => files.get(content.sha256) ?? pathOf(scratch, content),
    signal,
  });
  return plan;
}

/** Saves the state of each group in `scratch`, and describes them and the survivor's files as a backup of one member. */
async function survey(
  survivor: SurvivorParts,
  scratch: string,
  signal: AbortSignal | undefined,
): Promise<{ readonly manifest: Manifest; readonly plan: RecoveryPlan }> {
  const { fileSystem, node, clusterId } = survivor;
  const folder = await BackupFolder.claim(fileSystem, scratch);
  try {
    await folder.beginCopy();
    const groups: (BackupGroup & { readonly isLost: boolean; readonly timeMs: number })[] = [];
    for await (const { snapshot, ...group } of survivingGroups(survivor)) {
      requireWanted(signal);
      groups.push({ ...group, ...(await folder.add(snapshot)) });
    }
    const files = await filesOf(survivor, signal);
    const timeMs = Math.floor(groups.reduce((latest, group) => Math.max(latest, group.timeMs), 0));
    const nameOf = ({ name, number }: BackupGroup): string => name ?? String(number);
    return {
      manifest: { clusterId, timeMs, members: [node], missingNodes: [], groups, files, memories: [] },
      plan: {
        member: node,
        formerMembers: groups[0]?.epoch.members.filter((other) => other !== node) ?? [],
        lastWriteMs: timeMs,
        groups: groups
          .filter(({ isLost }) => !isLost)
          .map((group) => ({ name: nameOf(group), lastIndex: group.index, lastWriteMs: group.timeMs })),
        lostGroups: groups.filter(({ isLost }) => isLost).map(nameOf),
        lostFiles: await lackingFiles({ groups, files }, folder),
      },
    };
  } finally {
    await folder.close();
  }
}

async function filesOf(survivor: SurvivorParts, signal: AbortSignal | undefined): Promise<BackupFile[]> {
  const files: BackupFile[] = [];
  let hash = createHash('sha256');
  let sizeBytes = 0;
  for await (const [path, bytes, isLast] of survivingFiles(survivor)) {
    requireWanted(signal);
    hash.update(bytes);
    sizeBytes += bytes.byteLength;
    if (!isLast) continue;
    files.push({ node: survivor.node, path, sha256: hash.digest('hex'), sizeBytes });
    [hash, sizeBytes] = [createHash('sha256'), 0];
  }
  return files;
}
