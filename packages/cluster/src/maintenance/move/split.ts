/**
 * Turns the directory of a cluster in one process into one directory for each member.
 *
 * The original is retired before the first folder moves, and each step afterwards can be repeated. The cluster and its
 * disks keep their ids, so every promise that a member has made still holds.
 */

import { isKey } from '@quorate/consensus/algorithm';
import { isMemberName } from '@quorate/consensus/format/roster';
import { CodedError, type NodeId } from '@quorate/core';
import { errnoOf, moveDirectory, privateMode, readNodeDirectory } from '@quorate/storage/internal';
import { namesIn, notEmpty, syncParents } from '../../app/content.ts';
import { isMemoryFile } from '../../app/service-memories.ts';
import {
  type ClusterIdentity,
  identityName,
  nodesOf,
  retire,
  writeIdentity,
} from '../../membership/cluster-directory.ts';
import { realPlatform } from '../../platform/platform.ts';
import { inspectNode } from '../inspection/inspect-node.ts';
import { type Move, withSource } from './source-directory.ts';

/** The result of `Cluster.split`. */
export interface SplitSummary {
  readonly clusterId: string;
  /** The absolute path of each member's directory, by the member's name. */
  readonly directories: Readonly<Record<string, string>>;
}

const probeName = `${identityName}.probe`;

/** See `Cluster.split`. */
export function split(directory: string, out: string, platform = realPlatform): Promise<SplitSummary> {
  return withSource(platform, { by: 'split', directory, out }, async (move) => {
    const identity = move.retirement === undefined ? await begin(move) : move.identity;
    const nodes = nodesOf(identity);
    for (const node of nodes) await moveMember({ ...move, identity }, node);
    return {
      clusterId: identity.clusterId,
      directories: Object.fromEntries(nodes.map((node) => [node, `${move.out}/${node}`])),
    };
  });
}

/** Checks everything that could fail later, and then retires the directory. @returns its identity with all disks */
async function begin(move: Move): Promise<ClusterIdentity> {
  const { fileSystem, directory, out, identity } = move;
  if (identity.here !== undefined) {
    const line = `${directory} already belongs to member ${identity.here.join(', ')} of a networked cluster`;
    throw new CodedError('ERR_FOREIGN_DATA', line, { directory });
  }
  const disks: [NodeId, string][] = [];
  for (const node of nodesOf(identity)) disks.push([node, await checkedDiskOf(move, node)]);
  await prepareOut(move);
  const complete = { ...identity, disks: Object.fromEntries(disks) };
  await retire(fileSystem, directory, complete, { by: 'split', out, successor: identity.clusterId });
  return complete;
}

async function checkedDiskOf({ platform, directory, identity }: Move, node: NodeId): Promise<string> {
  const rejected = (code: CodedError['code'], why: string): CodedError =>
    new CodedError(code, `${directory} was not split: ${why}`, { directory, node });
  if (!isMemberName(node as string))
    throw rejected(
      'ERR_OPTION_INVALID',
      `in a networked cluster a name has no ~, so first replace ${node} by reconfigure`,
    );
  const { report, problems } = await inspectNode(platform, `${directory}/${node}`, identity);
  if (report.diskId === undefined || problems.length > 0) {
    const why = problems[0] ?? `${node} has no data yet`;
    throw rejected('ERR_LOG_CORRUPT', `${why}. Start the cluster, and replace ${node} if it is damaged`);
  }
  const url = [identity, ...report.groups].find(({ algorithm }) => algorithm !== '' && !isKey(algorithm));
  if (url === undefined) return report.diskId;
  throw rejected(
    'ERR_OPTION_INVALID',
    `the algorithm ${url.algorithm} is a URL, which a networked cluster does not load. Give the module a key in the option protocols, and reconfigure to that key first`,
  );
}

/** Only a rename tells whether renames work: two mounts of one device do not allow them either. */
async function prepareOut({ fileSystem, directory, out }: Move): Promise<void> {
  const found = (await namesIn(fileSystem, out)).find((name) => name !== probeName);
  if (found !== undefined) throw notEmpty(out, found, 'a split');
  await fileSystem.makeDirectory(out, privateMode);
  await syncParents(fileSystem, out);
  const probe = `${directory}/${probeName}`;
  await fileSystem.remove(probe);
  await (await fileSystem.open(probe, 'create')).close();
  try {
    await fileSystem.rename(probe, `${out}/${probeName}`);
  } catch (cause) {
    await fileSystem.remove(probe);
    if (errnoOf(cause) !== 'EXDEV') throw cause;
    const line = `${out} is on another file system than ${directory}; allowed: a folder on the same one, such as ${directory}/split`;
    throw new CodedError('ERR_OPTION_INVALID', line, { option: 'out' }, { cause });
  }
  await fileSystem.remove(`${out}/${probeName}`);
}

/** The identity comes last, because a directory with a member's folder and without an identity does not start. */
async function moveMember({ fileSystem, directory, out, identity }: Move, node: NodeId): Promise<void> {
  const target = `${out}/${node}`;
  const names = await fileSystem.list(directory);
  if (names.includes(node)) {
    await fileSystem.makeDirectory(target, privateMode);
    const found = (await namesIn(fileSystem, target)).find((name) => name !== node);
    if (found !== undefined) throw notEmpty(target, found, 'a split');
    await moveDirectory(fileSystem, `${directory}/${node}`, `${target}/${node}`);
  }
  // After an earlier attempt, the member may have been started or taken to its machine.
  if ((await readNodeDirectory({ fileSystem, directory: `${target}/${node}` })) === undefined) return;
  if (!(await fileSystem.list(target)).includes(identityName)) {
    // The first member takes what a restore has left for service actors, and loads it into all of them.
    for (const name of names.filter(isMemoryFile))
      await fileSystem.rename(`${directory}/${name}`, `${target}/${name}`);
    await fileSystem.syncDirectory(target);
    await fileSystem.syncDirectory(directory);
    await writeIdentity(fileSystem, target, identityOfMember(identity, node));
  }
  await fileSystem.syncDirectory(target);
}

/** The identity in a directory that holds only this member of the cluster, with addresses. */
export function identityOfMember(identity: ClusterIdentity, node: NodeId): ClusterIdentity {
  const disks = Object.entries(identity.disks ?? {});
  return {
    ...identity,
    joining: identity.joining.filter((other) => other === node),
    disks: Object.fromEntries(disks.filter(([other]) => other === node)),
    here: [node],
    firstDisks: Object.fromEntries(disks.filter(([other]) => !identity.joining.includes(other as NodeId))),
    addresses: [],
  };
}
