/** What the app wants to change about an epoch, checked and turned into the epoch that follows the current one. */

import { type AlgorithmRules, checkAlgorithm } from '@quorate/consensus/algorithm';
import type { Client } from '@quorate/consensus/client/client';
import type { PresentEpoch } from '@quorate/consensus/client/leader-view';
import { isBuiltInAlgorithm } from '@quorate/consensus/format/epoch';
import type { EpochChange } from '@quorate/consensus/format/message';
import { checkAcceptQuorum, checkNodes } from '@quorate/consensus/format/names';
import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import { CodedError, type NodeId, optionInvalid } from '@quorate/core';
import { copyOfOptions, optionUnknown } from '@quorate/core/internal';

/** The change that `reconfigure` makes. Omitted fields keep their current values. */
export interface EpochOrder {
  /** `raft`, `multi-paxos`, a key of the option `protocols`, or without addresses the URL of a module with a protocol. */
  readonly algorithm?: string | URL;
  /** See `ClusterOptions`. Changing the algorithm resets it to a majority. */
  readonly acceptQuorum?: number;
  /** The names of all members of the new epoch. */
  readonly members?: readonly string[];
}

export const groupOrderNames = ['algorithm', 'acceptQuorum'];
export const orderNames = [...groupOrderNames, 'members'];

/** What defines an epoch. */
export interface EpochForm {
  readonly algorithm: string;
  readonly acceptQuorum: number | undefined;
  readonly members: readonly NodeId[];
}

/** A change after all checks that do not need the current epoch. */
export type CheckedOrder = { readonly [Name in keyof EpochForm]: EpochForm[Name] | undefined };

export type PresentForm = EpochForm & { readonly epoch: number };

/** The message for the leader of `present`. @param renewed members that get a vote on a new disk */
export function changeTo(
  { algorithm, acceptQuorum, members }: EpochForm,
  present: PresentForm,
  renewed: readonly NodeId[] = [],
): EpochChange {
  return { fromEpoch: present.epoch, algorithm, acceptQuorum, members, renewed };
}

/** A change waits for its turn, and the app may change its order meanwhile. */
export function copyOfOrder(order: EpochOrder): EpochOrder {
  const copy = copyOfOptions(order);
  return copy !== order && Array.isArray(copy.members) ? { ...copy, members: [...copy.members] } : copy;
}

/** Rejects a change that is invalid in any epoch. @throws CodedError ERR_OPTION_INVALID */
export function checkOrder(
  order: EpochOrder,
  allowed: readonly string[],
  rules?: AlgorithmRules,
): CheckedOrder {
  if (typeof order !== 'object' || order === null)
    throw optionInvalid('order', order, `an object with ${allowed.join(', ')}`);
  for (const name of Object.keys(order)) {
    if (!allowed.includes(name)) throw optionUnknown(name, allowed.join(', '));
  }
  const { algorithm, members, acceptQuorum } = order;
  return {
    algorithm: algorithm === undefined ? undefined : checkAlgorithm(algorithm, rules),
    members: checkMembers(members),
    acceptQuorum,
  };
}

/** @returns the names, sorted. @throws CodedError ERR_OPTION_INVALID */
export function checkMembers(members: unknown): readonly NodeId[] | undefined {
  if (members === undefined) return undefined;
  if (!Array.isArray(members) || members.length === 0)
    throw optionInvalid('members', members, 'a list of the names of all members');
  return checkNodes('members', members);
}

/** The epoch to follow `present`. @throws CodedError ERR_OPTION_INVALID */
export function formOf(order: CheckedOrder, present: EpochForm): EpochForm {
  const { algorithm = present.algorithm, members = present.members } = order;
  // The size of a quorum belongs to the algorithm, so another one begins with a majority.
  const kept = algorithm === present.algorithm ? present.acceptQuorum : undefined;
  const acceptQuorum = checkAcceptQuorum(order.acceptQuorum ?? kept, { algorithm, members });
  return { algorithm, members, acceptQuorum };
}

export function namesCustomProtocol(
  order: CheckedOrder,
): order is CheckedOrder & { readonly algorithm: string } {
  return order.algorithm !== undefined && !isBuiltInAlgorithm(order.algorithm);
}

export type GroupView = Pick<Client, 'epoch' | 'statuses'>;

/** Whether a member may have a vote, by its latest report. True also before its first report. */
export function mayVote(member: NodeId, { epoch, statuses }: GroupView): boolean {
  const status = statuses.get(member);
  if (status === undefined) return true;
  // A learner of the previous epoch may be a voter in this one and not have entered it yet.
  return status.role !== 'failed' && !(status.role === 'learner' && status.epoch === epoch?.epoch);
}

/** How many voters an epoch needs, both to commit and to elect a leader. */
function votersNeeded({
  members,
  acceptQuorum = majoritySize(members.length),
}: Pick<PresentEpoch, 'members' | 'acceptQuorum'>): number {
  return Math.max(acceptQuorum, members.length + 1 - acceptQuorum);
}

/**
 * Checks that the next epoch has enough voters without the `absent` members. The leader checks only the nodes that join.
 * @returns how many more it could do without. @throws CodedError ERR_NO_QUORUM
 */
export function requireVoters(next: EpochForm, absent: readonly NodeId[]): number {
  const spare = next.members.length - absent.length - votersNeeded(next);
  if (spare >= 0) return spare;
  const names = absent.join(', ');
  const line =
    `the change would leave no quorum: ${names} cannot vote now, and must be up for that; ` +
    'a member whose disk is lost is readmitted by replace()';
  throw new CodedError('ERR_NO_QUORUM', line, { nodes: names });
}
