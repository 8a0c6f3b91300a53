/** Names the way back when the cluster as a whole has no majority. */
import type { ClusterStatus, NodeStatus } from '@quorate/cluster';
import { majoritySize } from '@quorate/consensus';

const rolesWithoutVote: readonly NodeStatus['role'][] = [
  'unreachable',
  'down',
  'starting',
  'failed',
  'learner',
];

/** Undefined while a majority of the members is running with a vote. */
export function lostMajorityAdvice({ members, nodes }: ClusterStatus): string | undefined {
  const missing = members.filter((name) => rolesWithoutVote.includes(nodes[name]?.role ?? 'unreachable'));
  if (members.length - missing.length >= majoritySize(members.length)) return undefined;
  return `Start ${missing.join(', ')} with their data, or check the network. If they were removed, ask a current member instead. Only if they are still members and their data is permanently lost, see \`quorate recover --help\``;
}
