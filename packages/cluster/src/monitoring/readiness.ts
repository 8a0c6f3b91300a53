/** Judges whether the nodes of this process take their full part, for `Cluster.ready`. */

import type { Client } from '@quorate/consensus/client/client';
import type { NodeRoles } from '@quorate/consensus/format/node-message';
import type { NodeId } from '@quorate/core';

/** The options of `Cluster.ready`. */
export interface ReadyOptions {
  /** Default: no deadline. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export interface ReadinessFindings {
  /** For each node its answer, or why there is none. */
  readonly nodes: ReadonlyMap<NodeId, NodeRoles | string>;
  readonly members: readonly NodeId[];
  readonly here: readonly NodeId[];
  /** Whether a quorum of group 0 has confirmed its leader. */
  readonly isConfirmed: boolean;
  /** For each group in use, an index that was committed when a leader was first confirmed. */
  readonly targets: ReadonlyMap<Client, number>;
}

/** @returns a sentence for each member that keeps this process from being ready */
export function reasonsNotReady(findings: ReadinessFindings): Record<string, string> {
  const { members, here, isConfirmed } = findings;
  const reasons: Record<string, string> = {};
  for (const node of members.filter((one) => !isConfirmed || here.includes(one))) {
    const reason = reasonOf(node, findings);
    if (reason !== undefined) reasons[node] = `node ${node} ${reason}`;
  }
  // A process that runs members too stays ready while one of its nodes joins or leaves.
  if (!here.some((node) => members.includes(node)))
    for (const node of here)
      reasons[node] = `node ${node} is not a member: add it with "quorate members" or reconfigure()`;
  return reasons;
}

function reasonOf(node: NodeId, { nodes, isConfirmed, targets }: ReadinessFindings): string | undefined {
  const roles = nodes.get(node) ?? 'is not running';
  if (typeof roles === 'string') return roles;
  if (roles.failure !== null) return `has failed (${roles.failure.code}: ${roles.failure.message})`;
  if (roles.loading !== undefined) return roles.loading;
  if (!isConfirmed) return 'runs, but the default group has no leader with a quorum';
  const isNamed = (client: Client): boolean => client.epoch?.members.includes(node) === true;
  for (const [client, index] of [...targets].filter(([one]) => isNamed(one) && !one.isRemoved)) {
    const { role = 'learner', appliedIndex = 0 } = client.statuses.get(node) ?? {};
    if (role === 'learner') return 'has no vote yet';
    const lag = index - appliedIndex;
    if (lag > 0) return `is ${lag} ${lag === 1 ? 'entry' : 'entries'} behind`;
  }
  return undefined;
}
