/**
 * Finds nodes that have no vote because the process that was adding them ended too early. They run and replicate like
 * any other node, so without a warning the operator would not notice that they do not count towards the quorum.
 */

import type { Client } from '@quorate/consensus/client/client';
import type { NodeId } from '@quorate/core';
import { mapSettled } from '@quorate/core/internal';

type GroupView = Pick<Client, 'epoch' | 'statuses' | 'leaderIn' | 'heardIn'>;

/** How many groups are asked at the same time. */
const groupsAtOnce = 16;

/**
 * Waits until `node`, which was joining when the directory was last written, has reported its role in each group.
 * @returns the warning; undefined when it votes in every group that it belongs to
 */
export async function nonVotingWarning(
  node: NodeId,
  groups: readonly GroupView[],
  deadlineMs: number,
): Promise<string | undefined> {
  const roles = await mapSettled(groups, groupsAtOnce, async (group) => {
    // Without a leader, a past epoch may look like the current one.
    await group.leaderIn(0, deadlineMs);
    await group.heardIn(node, deadlineMs);
    if (group.statuses.get(node)?.role !== 'learner') return 'votes';
    return group.epoch?.members.includes(node) === true ? 'member' : 'stranger';
  });
  const isSomewhere = (role: string): boolean =>
    roles.some((outcome) => outcome.status === 'fulfilled' && outcome.value === role);
  if (isSomewhere('member'))
    return `member ${node} is a learner and has no vote: call replace('${node}') to restore its vote`;
  // Once group 0 has admitted a node, the other groups follow without the operator.
  if (isSomewhere('stranger') && groups[0]?.epoch?.members.includes(node) !== true)
    return `node ${node} is a learner that was never admitted: reconfigure() admits it if \`members\` names it, and otherwise removes it`;
  if (roles.every((outcome) => outcome.status === 'fulfilled')) return undefined;
  return `node ${node} may have no vote: it was joining when the cluster stopped. If it is a member, call replace('${node}') to restore its vote`;
}
