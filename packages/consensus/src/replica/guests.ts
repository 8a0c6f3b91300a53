/** What a replica accepts from a guest: the requests of a client, and none of the messages between members. */
import { type ActorRef, CodedError, messageOf } from '@quorate/core';
import { isFromGuest } from '@quorate/core/internal';
import { hasClientSecret, needsFullSecret } from '../format/access.ts';
import type { WantedGroup } from '../format/group-catalog.ts';
import { type EpochChange, isClientRequest, type ReplicaMessage } from '../format/message.ts';
import { decodeReplicaMessage } from '../format/message-codec.ts';
import { checkAcceptQuorum, checkNodes, hasForeignName } from '../format/names.ts';
import { askToRetry, type Requester, reject } from './clients.ts';

/** @throws CodedError ERR_FRAME_INVALID; ERR_NOT_ALLOWED if a guest has sent a message of members */
export function decodeFrom(from: ActorRef, wire: unknown): ReplicaMessage {
  const message = decodeReplicaMessage(wire);
  if (!isFromGuest(from) || isClientRequest(message)) return message;
  throw new CodedError('ERR_NOT_ALLOWED', `only a member may send the message ${message.type}`);
}

/** Whether the client may administer the cluster. If not, it has been told so. */
export function mayAdminister(requester: Requester, what: string): boolean {
  if (!hasClientSecret(requester.client)) return true;
  reject(requester, 'ERR_NOT_ALLOWED', needsFullSecret(what).message);
  return false;
}

/** See `ReplicaExtras`. */
export interface KnownMachines {
  readonly canRun?: ((key: string, version: number) => boolean | undefined) | undefined;
  readonly hasMachine?: ((key: string) => boolean) | undefined;
}

/**
 * Whether the client may create this group. If not, it has been told why. With the client secret it may create only what
 * the leader can run, because a group that cannot run blocks backups and changes, and it could not remove the group.
 * For the same reason it may not take the key of another state machine as a name, because durable actors need that.
 */
export function mayCreate(
  requester: Requester,
  { name, key, version }: WantedGroup,
  { canRun, hasMachine }: KnownMachines,
): boolean {
  const isClient = hasClientSecret(requester.client);
  if (hasForeignName({ name, key }) || (isClient && name !== key && hasMachine?.(name) === true)) {
    const line = `group ${name} was not created: its name belongs to a service or another state machine. Choose another name`;
    reject(requester, 'ERR_NOT_ALLOWED', line);
    return false;
  }
  const isRunnable = canRun === undefined || !isClient || canRun(key, version);
  if (isRunnable === undefined)
    askToRetry(requester, 'ERR_OVERLOADED', `the state machine ${key} is loading`, undefined);
  else if (!isRunnable)
    reject(
      requester,
      'ERR_MODULE_INVALID',
      `group ${name} was not created: the leader lacks version ${version} of the state machine ${key}`,
    );
  return isRunnable === true;
}

/**
 * Whether a change of epoch may proceed. If not, the client has been told why.
 *
 * Any client with the full secret may move a placed group. In a shared directory the other groups change together with the
 * nodes, which only their process controls.
 * The checks that a client makes are repeated for a guest, because an epoch without a possible quorum is permanent.
 */
export function admitsChange(requester: Requester, change: EpochChange, mayGuestsChange: boolean): boolean {
  if (!isFromGuest(requester.client)) return true;
  if (!mayAdminister(requester, 'a change of a group')) return false;
  if (!mayGuestsChange) {
    reject(requester, 'ERR_NOT_ALLOWED', 'only the process that runs the nodes may reconfigure this group');
    return false;
  }
  try {
    checkNodes('members', change.members);
    checkAcceptQuorum(change.acceptQuorum, change);
    for (const node of [...change.renewed, ...(change.disks?.keys() ?? [])]) checkNodes('members', [node]);
    return true;
  } catch (error) {
    reject(requester, 'ERR_OPTION_INVALID', messageOf(error));
    return false;
  }
}
