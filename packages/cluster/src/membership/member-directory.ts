/**
 * The directory of a process that runs some of the members of a cluster with addresses. Until the process has founded or
 * joined a cluster, its `cluster.json` holds only the disk ids that it has drawn, its pledge and its caller.
 */

import { addressSchema, fields, memberNameSchema } from '@quorate/consensus/format/roster';
import { groupsMax } from '@quorate/consensus/format/tuning';
import { CodedError, integer, list, messageOf, type NodeId, optional, text, tuple } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import { checkFileName, readSealed, writeSealed } from '@quorate/storage/internal';
import type { Caller } from '../node/network/founding.ts';
import type { FoundingRecord } from '../node/network/founding-record.ts';
import {
  type ClusterIdentity,
  formatWithAddresses,
  identityName,
  readIdentity,
  requireBlank,
  requireNoMisplacedData,
} from './cluster-directory.ts';

export interface Unfounded {
  /** The disks of the members in this process. */
  readonly own: ReadonlyMap<NodeId, string>;
  readonly pledge: FoundingRecord | undefined;
  readonly caller?: Caller | undefined;
}

export interface MemberDirectory {
  readonly fileSystem: FileSystem;
  /** It has to be locked. */
  readonly directory: string;
  readonly here: readonly NodeId[];
  readonly members: readonly NodeId[];
  readonly newDiskId: () => string;
}

const membersMax = 31;
const foundingSchema = fields<Omit<Unfounded, 'own'> & { own: [NodeId, string][] }>({
  own: list(tuple(memberNameSchema, text(64)), membersMax),
  pledge: optional(
    fields<FoundingRecord>({
      members: list(memberNameSchema, membersMax),
      algorithm: text(128),
      acceptQuorum: optional(integer(1, membersMax)),
      groups: integer(1, groupsMax),
      disks: list(text(64), membersMax),
      version: optional(integer()),
    }),
  ),
  caller: optional(fields<Caller>({ node: memberNameSchema, address: addressSchema, clusterId: text(128) })),
});

/**
 * Reads the directory. If it is blank, this draws the disk ids and makes them durable.
 * @throws CodedError ERR_FOREIGN_DATA if it holds other members; ERR_LOG_CORRUPT
 */
export async function openMemberDirectory(wanted: MemberDirectory): Promise<ClusterIdentity | Unfounded> {
  const { fileSystem, directory, here, members, newDiskId } = wanted;
  const path = `${directory}/${identityName}`;
  await fileSystem.makeDirectory(directory);
  const saved = await readSealed(fileSystem, path);
  if (saved === undefined) {
    const names = await fileSystem.list(directory);
    requireBlank(directory, names, members);
    await requireNoMisplacedData(fileSystem, directory, names);
    for (const node of here) checkFileName('here', node);
    const blank = { own: new Map(here.map((node) => [node, newDiskId()])), pledge: undefined };
    await writeUnfounded(fileSystem, directory, blank);
    return blank;
  }
  const isUnfounded = saved['format'] === formatWithAddresses && saved['founding'] !== undefined;
  const found = isUnfounded ? unfoundedOf(saved['founding'], path) : await readIdentity(fileSystem, path);
  requireSameMembers(wanted, 'own' in found ? [...found.own.keys()] : found.here);
  return found;
}

export function writeUnfounded(fileSystem: FileSystem, directory: string, state: Unfounded): Promise<void> {
  const founding = { own: [...state.own], pledge: state.pledge, caller: state.caller };
  return writeSealed(
    fileSystem,
    { directory, name: identityName },
    { format: formatWithAddresses, founding },
  );
}

function unfoundedOf(saved: unknown, path: string): Unfounded {
  try {
    const { own, pledge, caller } = foundingSchema(saved, 'founding');
    return { own: new Map(own), pledge, caller };
  } catch (cause) {
    throw new CodedError(
      'ERR_LOG_CORRUPT',
      `${path} cannot be read: ${messageOf(cause)}`,
      { path },
      { cause },
    );
  }
}

function requireSameMembers(
  { directory, here }: MemberDirectory,
  found: readonly NodeId[] | undefined,
): void {
  if (found?.join() === here.join()) return;
  const line =
    found === undefined
      ? `${directory} holds a cluster without addresses, whose members all run in one process: give each member a directory of its own with \`quorate split\``
      : `${directory} belongs to member ${found.join(', ')}, and the option here names ${here.join(', ')}`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { directory });
}
