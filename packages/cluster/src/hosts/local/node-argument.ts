/**
 * What a node is given when it is opened: its identity, its directory, and the epoch to begin with if it is blank.
 *
 * A blank node may vote from the beginning only if there are no earlier decisions that it lacks.
 */
import { join } from 'node:path';
import type { FirstEpoch } from '@quorate/consensus/format/epoch';
import type { NodeArgument } from '@quorate/consensus/format/node-message';
import type { NodeId } from '@quorate/core';
import type { ClusterIdentity } from '../../membership/cluster-directory.ts';
import type { CheckedOptions } from '../../options/options.ts';

/**
 * Whether a blank node begins as a learner. That holds for a joining node, and for a member of a later epoch whose disk
 * was never seen to open: a quorum of the earlier members holds what was decided, and a blank voter could form a quorum
 * that does not.
 */
export function beginsWithoutVote(
  { epoch, joining, disks }: Pick<ClusterIdentity, 'epoch' | 'joining' | 'disks'>,
  node: NodeId,
): boolean {
  return joining.includes(node) || (epoch > 1 && disks?.[node] === undefined);
}

/** @param located the known present epochs of the groups, where a learner begins */
export function nodeArgument(
  node: NodeId,
  identity: ClusterIdentity,
  {
    stateMachine,
    protocols,
    storage,
    tuning,
  }: Pick<CheckedOptions, 'stateMachine' | 'protocols' | 'storage' | 'tuning'>,
  located: ReadonlyMap<number, FirstEpoch>,
): NodeArgument {
  const { clusterId, algorithm, acceptQuorum, groups, members, disks } = identity;
  const onDisk = storage === 'memory' ? undefined : storage;
  const { directory, traceDirectory } = onDisk ?? {};
  return {
    clusterId,
    directory: directory === undefined ? undefined : join(directory, node),
    traceFile: traceDirectory === undefined ? undefined : join(traceDirectory, `${node}.trace.jsonl`),
    stateMachine: stateMachine?.href,
    protocols,
    diskId: disks?.[node],
    firstDiskId: new Map(Object.entries(identity.firstDisks ?? {})).get(node),
    firstVersion: identity.firstVersion,
    groups,
    countFrom: identity.countFrom,
    // Always the first epoch, because groups may be in different ones: a group brings a node up from an earlier epoch,
    // but a node that began in a later one would wait for its group.
    epoch: { number: 1, algorithm, acceptQuorum, members },
    joins: beginsWithoutVote(identity, node) ? located : undefined,
    tuning,
  };
}
