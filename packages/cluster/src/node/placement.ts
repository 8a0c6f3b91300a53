/**
 * The rules by which a node takes up and drops its replica of a placed group.
 *
 * They rest on the group's placement: an epoch that is known to be established, so that its members need nothing of
 * the epochs before.
 */

import type { EpochRecord, NextEpoch } from '@quorate/consensus/format/epoch';
import { firstEpochRecord } from '@quorate/consensus/format/epoch';
import { firstLevel } from '@quorate/consensus/format/level';
import type { ReplicaMessage } from '@quorate/consensus/format/message';
import type { LogIndex } from '@quorate/consensus/protocols/protocol';
import type { NodeId } from '@quorate/core';

/**
 * Whether a node has to keep its replica, which is in `epoch`. Beyond the placement it may have voted, or be the only one
 * that holds the end of the epoch before.
 */
export function isNeeded(
  placement: NextEpoch,
  { node, epoch, isInvited }: { readonly node: NodeId; readonly epoch: number; readonly isInvited: boolean },
): boolean {
  if (placement.members.includes(node) || epoch > placement.number) return true;
  return isInvited && epoch === placement.number;
}

/**
 * The epoch in which the receiver of this message is to be a member; 0 if the message does not say. Protocols and
 * learners address members only.
 */
export function invitesTo(message: ReplicaMessage): number {
  if (message.type === 'invite') return message.epoch + 1;
  return message.type === 'protocol' || message.type === 'learning' ? message.epoch : 0;
}

/**
 * The record that takes the place of dropped data. A replica never goes back to an earlier epoch, so with this the node
 * never votes again in one whose promises it has forgotten.
 */
export function tombstoneAt(placement: NextEpoch, machineVersion: number): EpochRecord {
  return firstEpochRecord({ ...placement, base: 0 as LogIndex }, 'learner', machineVersion);
}

/** The placement of a removed group: later than all of its epochs, and on no node. */
export const nowhere: NextEpoch = {
  number: Number.MAX_SAFE_INTEGER,
  algorithm: '',
  acceptQuorum: undefined,
  members: [],
  disks: new Map(),
  designatedLeader: undefined,
  machineVersion: undefined,
  hashNamesOpener: false,
  level: firstLevel,
};
