/**
 * Whether the others can do without a member that is being replaced: it is stopped, and has no vote until the next
 * epoch.
 *
 * This is checked twice. Before the member is stopped, by the latest reports, so that a hopeless replacement costs no
 * outage. When it is down, by whether the others really serve, because a node that is up may be cut off or wait for its
 * disk.
 */

import type { Client } from '@quorate/consensus/client/client';
import type { PresentEpoch } from '@quorate/consensus/client/leader-view';
import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import { type Clock, CodedError, type NodeId } from '@quorate/core';
import { failureIn, mapSettled } from '@quorate/core/internal';
import type { AdminOperation } from '../groups/admin-operation.ts';
import type { GroupView } from '../groups/epoch-order.ts';

/**
 * Whether enough others can vote. They have to reach the accept quorum, and if `node` leads also the quorum that elects
 * a new leader, which is larger when the accept quorum is small.
 */
export function isQuorumWithout(
  node: NodeId,
  {
    members,
    acceptQuorum = majoritySize(members.length),
    leads,
  }: Pick<PresentEpoch, 'members' | 'acceptQuorum'> & { readonly leads: boolean },
  canVote: (member: NodeId) => boolean,
): boolean {
  const others = members.filter((member) => member !== node && canVote(member));
  const electing = leads ? members.length + 1 - acceptQuorum : 0;
  return others.length >= Math.max(acceptQuorum, electing);
}

/**
 * Whether every member is needed to elect a leader. Then no member can be replaced: if the leader failed meanwhile, the
 * group could never elect another.
 */
export function isElectedByAll({
  members,
  acceptQuorum = majoritySize(members.length),
}: Pick<PresentEpoch, 'members' | 'acceptQuorum'>): boolean {
  return acceptQuorum === 1 && members.length > 1;
}

export function electedByAllError(node: NodeId): CodedError {
  const line = `${node} cannot be replaced: with acceptQuorum 1, electing a leader needs all members; first raise it with reconfigure({ acceptQuorum })`;
  return new CodedError('ERR_NO_QUORUM', line, { node });
}

/** Whether a member has reported that it votes in the current epoch. */
export function isKnownToVote(member: NodeId, { epoch, statuses }: GroupView): boolean {
  const status = statuses.get(member);
  if (status === undefined || status.epoch !== epoch?.epoch) return false;
  return status.role !== 'learner' && status.role !== 'failed' && status.role !== 'absent';
}

export function neededError(node: NodeId, others: readonly NodeId[], cause?: unknown): CodedError {
  const line = `${node} cannot be replaced: without it there is no quorum (${others.join(', ') || 'no other voter'})`;
  return new CodedError('ERR_NO_QUORUM', line, { node }, { cause });
}

/** How long the other members have to show that they are a quorum. */
export interface ServingTimeouts {
  readonly clock: Clock;
  /** Longest time in which no further group shows it. With many groups, the elections come one after the other. */
  readonly idleMs: number;
  readonly operation: Pick<AdminOperation, 'callOptions'>;
}

/** Resolves when a quorum has confirmed the leader of each group. @throws the error of the first group without one */
export async function allServed(
  groups: readonly Pick<Client, 'barrier'>[],
  atOnce: number,
  { clock, idleMs, operation }: ServingTimeouts,
): Promise<void> {
  let untilMs = clock.nowMs() + idleMs;
  const served = await mapSettled(groups, atOnce, async (group) => {
    while (true) {
      const waitsUntilMs = untilMs;
      const { timeoutMs = idleMs, ...options } = operation.callOptions();
      const leftMs = Math.max(1, waitsUntilMs - clock.nowMs());
      try {
        await group.barrier({ ...options, timeoutMs: Math.min(timeoutMs, leftMs) });
        untilMs = clock.nowMs() + idleMs;
        return;
      } catch (error) {
        // Another group has succeeded meanwhile, so this one gets more time.
        if (untilMs === waitsUntilMs) throw error;
      }
    }
  });
  const failure = failureIn(served);
  if (failure !== undefined) throw failure.reason;
}
