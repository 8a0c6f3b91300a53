/**
 * The directory of a cluster: `cluster.json`, which names the cluster, its algorithm and its members, and a folder for
 * each node.
 *
 * `cluster.json` is written before any node writes. On a restart it wins over the options, because the logs were
 * written under it.
 */
import { dirname } from 'node:path';
import { type Addresses, addressesSchema } from '@quorate/consensus/format/roster';
import { groupsMax } from '@quorate/consensus/format/tuning';
import { CodedError, integer, list, messageOf, type NodeId, optionInvalid, text } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import {
  checkFileName,
  moveDirectory,
  readSealed,
  superblockName,
  writeSealed,
} from '@quorate/storage/internal';
import type { PresentForm } from '../groups/epoch-order.ts';

export interface ClusterIdentity {
  readonly clusterId: string;
  /** The newest epoch known when this was written. The epoch records of the nodes may name a later one. */
  readonly epoch: number;
  readonly algorithm: string;
  readonly acceptQuorum?: number;
  /** How many groups the nodes carry; it never changes. */
  readonly groups: number;
  /** The voters of that epoch. */
  readonly members: readonly NodeId[];
  /**
   * Nodes that were started blank and have not yet reported a vote in every group: learners until an epoch makes them
   * voters. A member is listed here while it is replaced, or while the members of the groups differ.
   */
  readonly joining: readonly NodeId[];
  /** Those of `joining` that a replacement has wiped, as opposed to new members. Its retry keeps their disks. */
  readonly replacing?: readonly NodeId[] | undefined;
  /**
   * Disk ids of the members that have started before, by name. Pass it through {@link withSafeDisks} before a lookup.
   */
  readonly disks?: Readonly<Record<string, string>>;
  /** Only in a cluster that was restored from a backup: all of its groups count above this. It never changes. */
  readonly countFrom?: number;
  /** Only with addresses: the nodes that have their folders in this directory. `joining` and `disks` list only these. */
  readonly here?: readonly NodeId[];
  /** Only with addresses: the disks with which the cluster was founded; empty in a directory that has joined later. */
  readonly firstDisks?: Readonly<Record<string, string>>;
  /** Only in the directory of a founder with an address: the version at which the numbered groups began. */
  readonly firstVersion?: number;
  /** Only with addresses: where the nodes were last known to be. The options take precedence. */
  readonly addresses?: Addresses;
  /** Only in the directory that a recovery has made: the id of the cluster that this one replaces. */
  readonly recoveredFrom?: string;
}

/** What `cluster.json` holds once the data has moved on to `out`. The directory never starts again. */
export interface Retirement {
  readonly by: 'split' | 'recover';
  readonly out: string;
  /** The id of the cluster in `out`. */
  readonly successor: string;
}

/**
 * The same identity with a `disks` that has no prototype: a member may be called `constructor`, and looking that up in
 * an ordinary object finds a function.
 */
export function withSafeDisks(identity: ClusterIdentity): ClusterIdentity {
  if (identity.disks === undefined) return identity;
  const disks: Record<string, string> = Object.assign(Object.create(null), identity.disks);
  return { ...identity, disks };
}

/** All nodes that have to run, voters and learners. */
export function nodesOf({ members, joining }: ClusterIdentity): readonly NodeId[] {
  return [...new Set([...members, ...joining])];
}

/** The identity with these joining nodes. Only they can still count as being replaced. */
export function withJoining(
  { replacing: before = [], ...identity }: ClusterIdentity,
  joining: readonly NodeId[],
): ClusterIdentity {
  const replacing = joining.filter((node) => before.includes(node));
  return { ...identity, joining, ...(replacing.length > 0 && { replacing }) };
}

/** The nodes that run in the process with this directory. */
export function ownNodesOf(identity: ClusterIdentity): readonly NodeId[] {
  return identity.here ?? nodesOf(identity);
}

export const identityName = 'cluster.json';
export const manifestName = 'backup.json';
/** The name of the identity until a restore is finished. */
export const restoringName = 'cluster.json.restoring';
const format = 4;
/** Only a directory that needs it has this format, so that an earlier release can still open the others. */
export const formatWithAddresses = 5;
/** Every earlier release rejects this format, so none of them starts a retired directory either. */
const retiredFormat = 6;
const nodesMax = 31;

/** Reads the identity from the directory, or writes the wanted one if there is none. The directory must be locked. */
export async function openClusterDirectory(
  fileSystem: FileSystem,
  directory: string,
  wanted: ClusterIdentity,
): Promise<{ readonly identity: ClusterIdentity; readonly isNew: boolean }> {
  await fileSystem.makeDirectory(directory);
  const names = await fileSystem.list(directory);
  if (!names.includes(identityName)) {
    requireBlank(directory, names, wanted.members);
    for (const node of wanted.members) checkFileName('nodes', node);
    await requireNoMisplacedData(fileSystem, directory, names);
    await writeIdentity(fileSystem, directory, wanted);
    return { identity: wanted, isNew: true };
  }
  const identity = await readIdentity(fileSystem, `${directory}/${identityName}`);
  if (identity.here === undefined) return { identity, isNew: false };
  const line = `${directory} belongs to member ${identity.here.join(', ')} of a networked cluster: start it with the options nodes, here and secret`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { directory });
}

/** Checks a directory without `cluster.json`, which has these names in it. @throws CodedError ERR_FOREIGN_DATA */
export function requireBlank(directory: string, names: readonly string[], members: readonly NodeId[]): void {
  if (names.includes(restoringName)) {
    const line = `${directory} holds a restore that was not finished: run the restore again, or the recovery that wrote it`;
    throw new CodedError('ERR_FOREIGN_DATA', line, { directory });
  }
  // Otherwise the cluster would start empty, and issue every fencing token again.
  if (names.includes(contentsName) && names.includes(dataName)) {
    const line = `${directory} holds a backup, not a data directory: restore it with Cluster.restore first`;
    throw new CodedError('ERR_FOREIGN_DATA', line, { directory });
  }
  const orphan = members.find((member) => names.includes(member));
  if (orphan !== undefined) {
    throw new CodedError(
      'ERR_FOREIGN_DATA',
      `${directory} has data of node ${orphan}, but no ${identityName}`,
      {
        directory,
      },
    );
  }
  checkFolderNames('nodes', members, names);
}

const markersShownMax = 5;

/**
 * Looks for data in a blank directory and one level below, where `mv` puts a folder if its target exists. A new cluster
 * there would issue the same ids and fencing tokens again.
 * @throws CodedError ERR_FOREIGN_DATA
 */
export async function requireNoMisplacedData(
  fileSystem: FileSystem,
  directory: string,
  names: readonly string[],
): Promise<void> {
  const isMarker = (name: string): boolean => [identityName, manifestName, superblockName].includes(name);
  const candidates = names.filter(isMarker);
  for (const name of names.filter((one) => !one.startsWith('lock.'))) {
    const inside = await fileSystem.list(`${directory}/${name}`).catch(() => []);
    candidates.push(...inside.filter(isMarker).map((marker) => `${name}/${marker}`));
  }
  // Apps have files of these names too, but not with Quorate's checksum.
  const found: string[] = [];
  for (const path of candidates)
    if (await readSealed(fileSystem, `${directory}/${path}`).catch(() => undefined)) found.push(path);
  if (found.length === 0) return;
  const shown = found.slice(0, markersShownMax).map((path) => JSON.stringify(path));
  const others = found.length > shown.length ? ` and ${found.length - shown.length} more` : '';
  const line =
    `${directory} has no ${identityName}, but contains ${shown.join(', ')}${others}. To serve that data, set storage.directory ` +
    `to the folder with its ${identityName}, or restore the backup. For a new cluster, name a folder of its own`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { directory });
}

/** Removes the identity again unless a member has a folder: a first start that failed leaves nothing behind. */
export async function withdrawIdentity(
  fileSystem: FileSystem,
  directory: string,
  { members }: ClusterIdentity,
): Promise<void> {
  const names = await fileSystem.list(directory);
  if (!members.some((member) => names.includes(member)))
    await fileSystem.remove(`${directory}/${identityName}`);
}

/** @throws CodedError ERR_LOG_CORRUPT; ERR_FOREIGN_DATA if the directory is retired, or is not part of a cluster yet */
export async function readIdentity(fileSystem: FileSystem, path: string): Promise<ClusterIdentity> {
  const { identity, retirement } = await readRetirable(fileSystem, path);
  if (retirement !== undefined) throw retiredError(dirname(path), retirement);
  return identity;
}

/** Like {@link readIdentity}, but also reads a retired directory, with the identity that it had. */
export async function readRetirable(
  fileSystem: FileSystem,
  path: string,
): Promise<{ readonly identity: ClusterIdentity; readonly retirement: Retirement | undefined }> {
  const saved = (await readSealed(fileSystem, path)) ?? {};
  if (saved['format'] !== retiredFormat) return { identity: identityOf(saved, path), retirement: undefined };
  const { by, out, successor, was = {} } = saved;
  return {
    identity: identityOf(was as Readonly<Record<string, unknown>>, path),
    retirement: { by: by === 'split' ? by : 'recover', out: String(out), successor: String(successor) },
  };
}

/** Atomically makes the directory unable to start. */
export function retire(
  fileSystem: FileSystem,
  directory: string,
  identity: ClusterIdentity,
  retirement: Retirement,
): Promise<void> {
  const content = { format: retiredFormat, ...retirement, was: withFormat(identity) };
  return writeSealed(fileSystem, { directory, name: identityName }, content);
}

export function retiredError(directory: string, { by, out }: Retirement): CodedError {
  const line =
    `${directory} was ${by === 'split' ? 'split' : 'recovered'} into ${out}, and cannot be used again, because two clusters would grant the same locks. ` +
    `If \`quorate ${by}\` was interrupted, run it again with the same arguments` +
    (by === 'recover' ? '. Only if its result is permanently lost, run it with --again' : '');
  return new CodedError('ERR_FOREIGN_DATA', line, { directory, out });
}

function identityOf(saved: Readonly<Record<string, unknown>>, path: string): ClusterIdentity {
  if (saved['format'] === formatWithAddresses && saved['founding'] !== undefined) {
    const line = `${path} belongs to a member with an address that has not founded or joined its cluster yet`;
    throw new CodedError('ERR_FOREIGN_DATA', line, { path });
  }
  try {
    const hasAddresses =
      integer(format, formatWithAddresses)(saved['format'], 'format') === formatWithAddresses;
    return withSafeDisks({
      clusterId: text(64)(saved['clusterId'], 'clusterId'),
      epoch: integer(1)(saved['epoch'], 'epoch'),
      algorithm: text(4_096)(saved['algorithm'], 'algorithm'),
      ...(saved['acceptQuorum'] === undefined
        ? {}
        : { acceptQuorum: integer(1, nodesMax)(saved['acceptQuorum'], 'acceptQuorum') }),
      groups: integer(1, groupsMax)(saved['groups'], 'groups'),
      members: list(text<NodeId>(128), nodesMax)(saved['members'], 'members'),
      joining: list(text<NodeId>(128), nodesMax)(saved['joining'], 'joining'),
      ...(saved['replacing'] !== undefined && {
        replacing: list(text<NodeId>(128), nodesMax)(saved['replacing'], 'replacing'),
      }),
      ...(saved['disks'] === undefined ? {} : { disks: readDisks(saved['disks']) }),
      ...(saved['countFrom'] === undefined ? {} : { countFrom: integer(1)(saved['countFrom'], 'countFrom') }),
      ...(saved['firstVersion'] !== undefined && {
        firstVersion: integer()(saved['firstVersion'], 'firstVersion'),
      }),
      ...(saved['recoveredFrom'] !== undefined && {
        recoveredFrom: text(64)(saved['recoveredFrom'], 'recoveredFrom'),
      }),
      ...(hasAddresses && {
        here: list(text<NodeId>(128), nodesMax)(saved['here'], 'here'),
        firstDisks: readDisks(saved['firstDisks']),
        addresses: addressesSchema(saved['addresses'], 'addresses'),
      }),
    });
  } catch (error) {
    throw new CodedError(
      'ERR_LOG_CORRUPT',
      `${path} cannot be read: ${messageOf(error)}`,
      { path },
      { cause: error },
    );
  }
}

function readDisks(saved: unknown): Readonly<Record<string, string>> {
  const pairs = Object.entries((saved ?? {}) as Record<string, unknown>);
  return Object.fromEntries(pairs.map(([member, disk]) => [member, text(64)(disk, `disks.${member}`)]));
}

/**
 * Renames the folder of a node, so that the node starts blank and its old data is kept.
 * @returns the new path; undefined when there was no folder
 */
export async function setFolderAside(
  fileSystem: FileSystem,
  directory: string,
  node: NodeId,
): Promise<string | undefined> {
  const names = await fileSystem.list(directory);
  if (!names.includes(node)) return undefined;
  let number = 1;
  while (names.includes(`${node}.replaced-${number}`)) number += 1;
  const aside = `${directory}/${node}.replaced-${number}`;
  await moveDirectory(fileSystem, `${directory}/${node}`, aside);
  await fileSystem.syncDirectory(directory);
  return aside;
}

/** Replaces `cluster.json` atomically: after a crash there is the old or the new one. */
export function writeIdentity(
  fileSystem: FileSystem,
  directory: string,
  identity: ClusterIdentity,
  name = identityName,
): Promise<void> {
  return writeSealed(fileSystem, { directory, name }, withFormat(identity));
}

function withFormat(identity: ClusterIdentity): Readonly<Record<string, unknown>> {
  return { format: identity.here === undefined ? format : formatWithAddresses, ...identity };
}

/** Names that other files in the cluster's directory have, or may get. */
const namesOfOurs = /^cluster\.json|^lock\.|\.replaced-\d+$/i;

/**
 * Checks the names of new members, each of which gets a folder of its name. Names that differ only in case are rejected,
 * because some file systems ignore case and a directory may be moved to one.
 * @param option the option that gave the names
 * @param present the other nodes, and whatever else is in the directory
 * @throws CodedError ERR_OPTION_INVALID
 */
export function checkFolderNames(
  option: string,
  newMembers: readonly NodeId[],
  present: readonly string[],
): void {
  for (const name of newMembers) {
    if (namesOfOurs.test(name)) {
      const ours = 'cluster.json*, lock.* and *.replaced-NUMBER';
      throw optionInvalid(
        option,
        name,
        `names other than ${ours}, which are reserved for the cluster's files`,
      );
    }
    const others = [...present, ...newMembers].filter((other) => other !== name);
    const alike = others.find((other) => other.toLowerCase() === name.toLowerCase());
    if (alike !== undefined) {
      throw optionInvalid(
        option,
        name,
        `names that differ from ${alike}, which already exists, in more than case`,
      );
    }
  }
}

export const contentsName = 'contents.jsonl';

export const dataName = 'data';

export function disksOf(
  members: readonly NodeId[],
  { disks = {} }: ClusterIdentity,
): ReadonlyMap<NodeId, string> {
  return new Map(
    members.flatMap((node) => {
      const disk = disks[node];
      return disk === undefined ? [] : [[node, disk] as const];
    }),
  );
}

/** The identity for the directory once group 0 is in the epoch `present`. */
export function inEpoch(
  { acceptQuorum: _, ...identity }: ClusterIdentity,
  present: PresentForm,
): ClusterIdentity {
  const { epoch, algorithm, acceptQuorum, members } = present;
  return { ...identity, epoch, algorithm, ...(acceptQuorum === undefined ? {} : { acceptQuorum }), members };
}
