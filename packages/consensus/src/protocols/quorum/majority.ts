/**
 * Majorities: any two of them share a member, which is all that Raft and Paxos need of a quorum.
 * [PaxosSimple §2.2], [Raft §5.2, §5.3]
 */
import { invariant, type NodeId } from '@quorate/core';

/** The smallest number of members of which any two sets overlap. */
export function majoritySize(memberCount: number): number {
  invariant(memberCount >= 1, 'a quorum needs at least one member');
  return Math.floor(memberCount / 2) + 1;
}

/** Whether the members that agreed are a majority. Duplicates and non-members are not counted. */
export function isMajority(members: readonly NodeId[], agreed: ReadonlySet<NodeId>): boolean {
  let count = 0;
  for (const member of members) if (agreed.has(member)) count += 1;
  return count >= majoritySize(members.length);
}

/** The highest number that a majority has reached. @param reached one number per member */
export function majorityReached(reached: readonly number[]): number {
  return reachedByQuorum(reached, majoritySize(reached.length));
}

/** The highest number that `quorumSize` members have reached. @param reached one number per member */
export function reachedByQuorum(reached: readonly number[], quorumSize: number): number {
  invariant(quorumSize >= 1 && quorumSize <= reached.length, 'one number per member');
  // This runs for every answer, and for so few members counting is cheaper than sorting.
  let highest = Number.NEGATIVE_INFINITY;
  for (const candidate of reached) {
    if (candidate <= highest) continue;
    let members = 0;
    for (const other of reached) if (other >= candidate) members += 1;
    if (members >= quorumSize) highest = candidate;
  }
  return highest;
}
