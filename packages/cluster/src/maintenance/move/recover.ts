/**
 * Makes a new cluster of one member from the directories of the members that have outlived a majority.
 *
 * It takes a backup of the survivors and restores it. The originals are retired when the new directory is complete, and
 * before that directory can start. So at no moment can both run, and a repeated call finishes an interrupted one.
 */

import { checkProtocols } from '@quorate/consensus/algorithm';
import type { Addresses } from '@quorate/consensus/format/roster';
import { CodedError, invariant, type NodeId, optionInvalid } from '@quorate/core';
import { readNodeDirectory } from '@quorate/storage/internal';
import { withRegistered } from '../../app/app-modules.ts';
import { type Content, pathOf } from '../../app/content.ts';
import {
  ownNodesOf,
  readIdentity,
  restoringName,
  retire,
  retiredError,
} from '../../membership/cluster-directory.ts';
import { loadMachine } from '../../node/node-machines.ts';
import {
  requireNotReplaced,
  type SurvivingGroup,
  type SurvivorParts,
  serviceFiles,
  survivingGroups,
} from '../../node/survivor.ts';
import { checkModule, checkModules } from '../../options/options.ts';
import { platformOf } from '../../platform/platform.ts';
import { BackupFolder } from '../backup/backup-folder.ts';
import { countFromOf } from '../backup/count-from.ts';
import type { BackupGroup, Manifest } from '../backup/manifest.ts';
import { neededFiles } from '../backup/needed-files.ts';
import { checkPath } from '../backup/options.ts';
import { finishRestore, planRestore, removeUnfinished, requireWanted } from '../backup/restore.ts';
import { type Move, realPathOf, withSource } from './source-directory.ts';
import { identityOfMember } from './split.ts';
import { type SurvivingFile, survivingFiles } from './surviving-files.ts';

export interface RecoverOptions {
  /** The only member whose log is read from the directory. Default: all that have a folder there. */
  readonly from?: string | undefined;
  /** The directories of further survivors. */
  readonly others?: readonly string[] | undefined;
  /** Also reads directories that an earlier recovery has retired. The caller asserts that its result is lost. */
  readonly again?: boolean | undefined;
  /** With addresses, it is called before the replay and after the confirmation. It throws if a member still runs. */
  readonly requireStopped?: (addresses: Addresses) => Promise<void>;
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

/** What the survivors have, and what they lack. */
export interface RecoveryPlan {
  /** The one member of the new cluster. */
  readonly member: string;
  readonly survivors: readonly string[];
  /** The other members of the cluster, as the survivors last knew them. */
  readonly formerMembers: readonly string[];
  /** The time of the latest command in any group; 0 without one. */
  readonly lastWriteMs: number;
  readonly groups: readonly {
    readonly name: string;
    readonly lastIndex: number;
    readonly lastWriteMs: number;
    /** Whether it certainly has every acknowledged write. */
    readonly isComplete: boolean;
  }[];
  /** The folders and replicas that were skipped, each with the reason. */
  readonly damaged: readonly string[];
  /** The names of the groups of which no survivor has a replica. */
  readonly lostGroups: readonly string[];
  /** The files with a block of which no intact copy was found. */
  readonly lostFiles: readonly string[];
}

export interface RecoverySummary extends RecoveryPlan {
  readonly clusterId: string;
  readonly countFrom: number | undefined;
}

/** A restore leaves names that begin with that of its marker alone. */
const scratchName = `${restoringName}.states`;

/** @throws CodedError as `withSource`, `survivingGroups` and `Cluster.restore` */
export async function recover(
  directory: string,
  out: string,
  options: RecoverOptions,
  fileSystem = platformOf(options).fileSystem,
): Promise<RecoverySummary> {
  const platform = { ...platformOf(options), fileSystem };
  const given = [directory, ...(options.others ?? [])].map((path) => checkPath('directory', path));
  const directories = [...new Set(await Promise.all(given.map((path) => realPathOf(platform, path))))];
  const lockRest = (moves: readonly Move[]): Promise<RecoverySummary> =>
    moves.length === directories.length
      ? recoverLocked(moves, options)
      : withSource(
          platform,
          { by: 'recover', directory: directories[moves.length] as string, out, again: options.again },
          (move) => lockRest([...moves, move]),
        );
  return lockRest([]);
}

/** The directories and members that a recovery reads. The first member gives its name to the new one. */
interface Sources {
  readonly first: Move;
  readonly moves: readonly Move[];
  readonly survivors: readonly SurvivorParts[];
}

async function recoverLocked(moves: readonly Move[], options: RecoverOptions): Promise<RecoverySummary> {
  const [first] = moves;
  invariant(first !== undefined, 'a recovery has a directory');
  const { platform, fileSystem, out } = first;
  const survivors: SurvivorParts[] = [];
  for (const move of moves) {
    requireSameRecovery(first, move);
    survivors.push(...(await survivorsIn(move, move === first ? options.from : undefined, options)));
    await requireUnfinished(move);
  }
  for (const survivor of survivors) await requireNotReplaced(survivor);
  const scratch = `${out}/${scratchName}`;
  const removeScratch = () => platform.removeTree(scratch);
  const lock = await platform.lockDirectory(out);
  try {
    if (first.retirement === undefined) await removeUnfinished(platform, out);
    await removeScratch();
    const plan = await write({ first, moves, survivors }, scratch, options).finally(removeScratch);
    const { clusterId, countFrom } = await readIdentity(fileSystem, `${out}/${restoringName}`);
    for (const { directory, identity } of moves)
      await retire(fileSystem, directory, identity, { by: 'recover', out, successor: clusterId });
    await finishRestore(fileSystem, out);
    return { ...plan, clusterId, countFrom };
  } finally {
    await lock.release();
  }
}

/** The first directory is retired first, so another can be retired before it only by a call with other arguments. */
function requireSameRecovery(first: Move, { directory, identity, retirement }: Move): void {
  if (retirement !== undefined && first.retirement === undefined) throw retiredError(directory, retirement);
  if (identity.clusterId === first.identity.clusterId) return;
  const line = `${directory} belongs to another cluster than ${first.directory}`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { directory });
}

/** A retired directory may only finish the recovery that retired it. Any other would make a second cluster. */
async function requireUnfinished({ fileSystem, directory, out, retirement }: Move): Promise<void> {
  if (retirement === undefined) return;
  if ((await fileSystem.list(out)).includes(restoringName)) {
    const { clusterId } = await readIdentity(fileSystem, `${out}/${restoringName}`);
    if (clusterId === retirement.successor) return;
  }
  const line = `${directory} has already been recovered into ${out}: start the member on that directory. Only if it is permanently lost, pass --again`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { directory, out });
}

async function survivorsIn(
  move: Move,
  from: string | undefined,
  options: RecoverOptions,
): Promise<SurvivorParts[]> {
  const { platform, fileSystem, directory, identity } = move;
  const present: NodeId[] = [];
  for (const node of ownNodesOf(identity)) {
    const found = await readNodeDirectory({ fileSystem, directory: `${directory}/${node}` }).catch(
      () => 'damaged',
    );
    if (found !== undefined) present.push(node);
  }
  if (present.length === 0)
    throw new CodedError('ERR_NOT_FOUND', `${directory} holds the data of no member`, { directory });
  const chosen = present.filter((one) => from === undefined || one === from);
  if (chosen.length === 0)
    throw optionInvalid('from', from, `the member to recover from: ${present.join(', ')}`);
  const { stateMachine, stateMachines = {} } = options;
  const own = stateMachine === undefined ? undefined : checkModule('stateMachine', stateMachine).href;
  const named = withRegistered(checkModules(stateMachines), platform.services);
  return chosen.map((node) => ({
    ...{ fileSystem, directory: `${directory}/${node}`, node, clock: platform.clock },
    ...{ clusterId: identity.clusterId, groups: identity.groups, countFrom: identity.countFrom },
    diskId: identity.disks?.[node],
    async loadMachine(key) {
      const module = key === undefined ? own : named.get(key);
      return module === undefined ? undefined : loadMachine(module, {}, platform);
    },
  }));
}

/** Writes the new directory, except for the last step of a restore. */
async function write(sources: Sources, scratch: string, options: RecoverOptions): Promise<RecoveryPlan> {
  const { platform, identity, retirement, out } = sources.first;
  const { signal } = options;
  const protocols = checkProtocols(options.protocols);
  const requireStopped = async (): Promise<void> => {
    // Without addresses, the lock of the directory proves that no member runs.
    if (identity.here === undefined || retirement !== undefined) return;
    await options.requireStopped?.(sources.moves.flatMap((move) => move.identity.addresses ?? []));
  };
  await requireStopped();
  const { manifest, plan, files } = await survey(sources, scratch, signal);
  // The earlier attempt was confirmed, and has written everything.
  if (retirement !== undefined) return plan;
  const countFrom = countFromOf(manifest, platform.clock.wallMs(), options.countFrom);
  const restore = await planRestore(platform, manifest, { countFrom, protocols });
  await options.confirm(plan);
  await requireStopped();
  const recovered = { ...restore.identity, recoveredFrom: identity.clusterId };
  const paths = new Map(files.map(({ sha256, source }) => [sha256, source]));
  const node = plan.member as NodeId;
  await restore.write(out, identity.here === undefined ? recovered : identityOfMember(recovered, node), {
    pathOf: (content: Content) => paths.get(content.sha256) ?? pathOf(scratch, content),
    signal,
  });
  return plan;
}

/** Saves the state of each group in `scratch`, and describes them and the files as a backup of one member. */
async function survey(
  { first, moves, survivors }: Sources,
  scratch: string,
  signal: AbortSignal | undefined,
): Promise<{ readonly manifest: Manifest; readonly plan: RecoveryPlan; readonly files: SurvivingFile[] }> {
  const [survivor] = survivors;
  invariant(survivor !== undefined, 'a recovery has a survivor');
  const { fileSystem, node, clusterId } = survivor;
  const folder = await BackupFolder.claim(fileSystem, scratch);
  try {
    await folder.beginCopy();
    const groups: (BackupGroup & Omit<SurvivingGroup, 'snapshot' | 'isForeign'>)[] = [];
    const foreign = new Set<number>();
    const damaged: string[] = [];
    for await (const { snapshot, isForeign, ...group } of survivingGroups(survivors, (line) =>
      damaged.push(line),
    )) {
      requireWanted(signal);
      if (isForeign) foreign.add(group.number);
      groups.push({ ...group, ...(await folder.add(snapshot)) });
    }
    const needed = neededFiles(
      groups.filter(({ number }) => !foreign.has(number)),
      folder,
      first.platform.services,
    );
    const read = (root: string, path?: string) => serviceFiles(fileSystem, root, path);
    const { files, lostFiles } = await survivingFiles(
      { ...survivor, read },
      await foldersIn(moves),
      needed,
      signal,
    );
    const timeMs = Math.floor(groups.reduce((latest, group) => Math.max(latest, group.timeMs), 0));
    const nameOf = ({ name, number }: BackupGroup): string => name ?? String(number);
    return {
      manifest: { clusterId, timeMs, members: [node], missingNodes: [], groups, files, memories: [] },
      files,
      plan: {
        member: node,
        survivors: [...new Set(survivors.map((one) => one.node))],
        formerMembers: groups[0]?.epoch.members.filter((other) => other !== node) ?? [],
        lastWriteMs: timeMs,
        groups: groups
          .filter(({ isLost }) => !isLost)
          .map((group) => ({
            name: nameOf(group),
            lastIndex: group.index,
            lastWriteMs: group.timeMs,
            isComplete: group.isComplete,
          })),
        damaged,
        lostGroups: groups.filter(({ isLost }) => isLost).map(nameOf),
        lostFiles,
      },
    };
  } finally {
    await folder.close();
  }
}

/** Includes the folders of removed and replaced members, which may have the last copy of a block. */
async function foldersIn(moves: readonly Move[]): Promise<string[]> {
  const folders: string[] = [];
  for (const { fileSystem, directory } of moves)
    for (const name of await fileSystem.list(directory)) {
      // Not every name is that of a readable folder: a volume may have lost+found.
      const names = await fileSystem.list(`${directory}/${name}`).catch((): string[] => []);
      if (names.includes('services')) folders.push(`${directory}/${name}`);
    }
  return folders;
}
