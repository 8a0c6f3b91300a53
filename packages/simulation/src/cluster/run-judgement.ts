/** What must hold of the nodes at the end of a run, when all faults have ended and no operation is in progress. */
import type { WatchedNode } from './simulated-node.ts';

/** Whether the replicas of a group are all in one epoch, and have applied everything that any of them knows of. */
export function haveAllApplied(nodes: readonly WatchedNode[], group: number): boolean {
  const replicas = nodes.map((node) => node.openedOf(group));
  const statuses = replicas.map((opened) => opened?.replica.status());
  const [first] = statuses;
  return replicas.every((opened, at) => {
    const status = statuses[at];
    if (opened === undefined || status === undefined) return false;
    const { appliedIndex } = opened.state;
    return appliedIndex === first?.commitIndex && status.epoch === first.epoch;
  });
}

/** The role and position of every replica, for messages. */
export function describeReplicas(nodes: readonly WatchedNode[], groups: readonly number[]): string {
  const replicas = nodes.flatMap((node) =>
    groups.map((group) => {
      const name = groups.length === 1 ? node.name : `${node.name}/${group}`;
      const opened = node.openedOf(group);
      if (opened === undefined) return `${name} down`;
      const { role, epoch, reign, commitIndex, appliedIndex } = opened.replica.status();
      return `${name} ${role} epoch=${epoch} reign=${reign} commit=${commitIndex} applied=${appliedIndex}`;
    }),
  );
  return replicas.join(', ');
}
