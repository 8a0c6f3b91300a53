/** What must hold of the nodes at the end of a run, when all faults have ended and no operation is under way. */
import type { OpenedReplica } from '@quorate/consensus';
import type { RegisterAudit } from './registers.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { SimulatedWorkload } from './simulated-workload.ts';

/** Whether the replicas of a group are all in one epoch, and have applied everything that any of them knows of. */
export function haveAllApplied(nodes: readonly SimulatedNode[], group: number): boolean {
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
export function describeReplicas(nodes: readonly SimulatedNode[], groups: readonly number[]): string {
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

/** @returns what differs between nodes, or was lost, doubled or applied though it was refused */
export function stateViolation(
  nodes: readonly SimulatedNode[],
  workload: SimulatedWorkload,
): string | undefined {
  const [first, ...audits] = nodes.map(({ opened }) => auditOf(opened));
  for (const [at, audit] of audits.entries()) {
    if (JSON.stringify(audit) !== JSON.stringify(first)) {
      return `${nodes[at + 1]?.name} and ${nodes[0]?.name} applied the same entries and hold different states`;
    }
  }
  const hashes = new Set(nodes.map(({ opened }) => opened?.state.stateHash()));
  if (hashes.size > 1) return `equal states have different hashes: ${[...hashes].join(', ')}`;
  const counts = new Map(first?.applied);
  for (const [id, count] of counts) {
    if (count !== 1) return `command ${id} was applied ${count} times`;
    if (workload.refusedIds.has(id)) return `command ${id} was refused for good and then applied`;
  }
  for (const id of workload.acknowledgedIds) {
    if (!counts.has(id)) return `command ${id} was acknowledged and is lost`;
  }
  return workload.takeoverViolation();
}

function auditOf(opened: OpenedReplica | undefined): RegisterAudit | undefined {
  return opened?.state.ask(['audit']) as RegisterAudit | undefined;
}
