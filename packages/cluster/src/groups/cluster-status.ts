/** The status of a cluster and of its groups, from the latest reports of the replicas. */

import type { Client } from '@quorate/consensus/client/client';
import type { NextEpoch } from '@quorate/consensus/format/epoch';
import type { ReplicaStatus } from '@quorate/consensus/format/message';
import type { Role } from '@quorate/consensus/protocols/protocol';
import type { ErrorCode, NodeId } from '@quorate/core';

/** The state of one replica, as it last reported. */
export interface NodeStatus {
  /**
   * `down`: the node's thread has ended. `starting`: it has not reported yet. `failed`: see `failure`. `unreachable`: it is
   * in another process, and this one has no link to it.
   */
  readonly role: Role | 'failed' | 'down' | 'starting' | 'unreachable';
  /** Raft's term or Paxos's ballot as a number. */
  readonly term: number;
  /** The last index that the replica knows to be committed. */
  readonly commitIndex: number;
  /** The last index that was applied to the state machine. */
  readonly appliedIndex: number;
  /** The number of messages waiting for the replica. */
  readonly mailboxDepth: number;
  /** Why the replica stopped, if it did. */
  readonly failure: { readonly code: ErrorCode; readonly message: string } | undefined;
  /** The node's `host:port`, in a networked cluster. */
  readonly address?: string;
}

/** The status of one group; a cluster's own status is that of the default group. */
export interface ClusterStatus {
  /** `raft`, `multi-paxos`, or the URL of a module. */
  readonly algorithm: string;
  /** The voters of the epoch. */
  readonly members: readonly string[];
  /** The leader, as far as the client knows. */
  readonly leader: string | undefined;
  /** 1 for the first epoch; each reconfiguration adds one. */
  readonly epoch: number;
  /**
   * The status of each node; for a placed group, only of its members and learners. Replicas report when their role
   * changes, and report their progress a few times a second.
   */
  readonly nodes: Readonly<Record<string, NodeStatus>>;
}

/** What is known of the nodes apart from the reports of their replicas. */
export interface NodeThreads {
  readonly nodes: readonly NodeId[];
  isUp(node: NodeId): boolean;
  isBeginning(node: NodeId): boolean;
  /** For nodes in another process: whether this one has a link to the node. */
  isReachable?(node: NodeId): boolean;
  addressOf?(node: NodeId): string | undefined;
  failureOf(node: NodeId): NodeStatus['failure'];
}

/**
 * @param initial the epoch in the directory, used until a replica has reported one
 * @param placement of a placed group, as the catalog had it
 */
export function statusOf(
  client: Client,
  initial: Pick<ClusterStatus, 'epoch' | 'algorithm' | 'members'>,
  lifecycle: NodeThreads,
  placement?: NextEpoch,
): ClusterStatus {
  const isBehind = placement !== undefined && placement.number > (client.epoch?.epoch ?? 0);
  const { epoch, algorithm, members } = isBehind
    ? { ...placement, epoch: placement.number }
    : (client.epoch ?? initial);
  const hasReplica = (node: NodeId): boolean =>
    placement === undefined || members.includes(node) || client.statuses.get(node)?.role === 'learner';
  const nodes = Object.fromEntries(
    lifecycle.nodes
      .filter(hasReplica)
      .map((node) => [node, nodeStatus(node, client.statuses.get(node), lifecycle)]),
  );
  return { algorithm, members, leader: client.leader, epoch, nodes };
}

/**
 * The members that have not reported that they lack a vote.
 * @param recorded the members in the directory, used until a replica has reported its epoch
 */
export function votersOf(
  client: Pick<Client, 'epoch' | 'statuses'>,
  recorded: readonly NodeId[],
): readonly NodeId[] {
  const { epoch, statuses } = client;
  if (epoch === undefined) return recorded;
  return epoch.members.filter((node) => {
    const status = statuses.get(node);
    return status?.role !== 'learner' || status.epoch !== epoch.epoch;
  });
}

function nodeStatus(node: NodeId, status: ReplicaStatus | undefined, lifecycle: NodeThreads): NodeStatus {
  const failure = lifecycle.failureOf(node);
  const address = lifecycle.addressOf?.(node);
  return {
    role: roleOf(node, status, lifecycle),
    term: status?.reign ?? 0,
    commitIndex: status?.commitIndex ?? 0,
    appliedIndex: status?.appliedIndex ?? 0,
    mailboxDepth: status?.mailboxDepth ?? 0,
    failure: failure ?? status?.failure,
    ...(address !== undefined && { address }),
  };
}

function roleOf(node: NodeId, status: ReplicaStatus | undefined, lifecycle: NodeThreads): NodeStatus['role'] {
  if (!lifecycle.isUp(node)) return 'down';
  if (lifecycle.failureOf(node) !== undefined) return 'failed';
  // The latest report is from before the restart.
  if (lifecycle.isBeginning(node)) return 'starting';
  if (lifecycle.isReachable?.(node) === false) return 'unreachable';
  return status === undefined || status.role === 'absent' || status.role === 'removed'
    ? 'starting'
    : status.role;
}
