/**
 * Error texts that a program compares after they have crossed a link, each with its predicate. A rejection carries only a code
 * and a message, and the other end may run another release, so these texts are wire format and must never change.
 */
import type { ErrorCode } from '@quorate/core';

const resources = ['memory', 'quota', 'disk'] as const;
export type Resource = (typeof resources)[number];

const beginnings = {
  memory: 'not enough memory to add data: ',
  quota: 'not enough space in etcd to add data: ',
  disk: 'not enough disk space to add data: ',
};
const mixedEnding = '. Commands that add no data were sent along with it, and can be sent again';

interface Rejection {
  readonly code: ErrorCode;
  readonly message: string;
}

/** @param isMixed whether some commands of the batch would be accepted alone */
export function shortageMessage(shortage: string, isMixed: boolean, resource: Resource = 'memory'): string {
  return beginnings[resource] + shortage + (isMixed ? mixedEnding : '');
}

export function lackingResource({ code, message }: Rejection): Resource | undefined {
  if (code !== 'ERR_OVERLOADED' && code !== 'ERR_DISK_FULL') return undefined;
  return resources.find((resource) => message.startsWith(beginnings[resource]));
}

export function isShortage(rejection: Rejection): boolean {
  return lackingResource(rejection) !== undefined;
}

export function isShortageOfMixedBatch(rejection: Rejection): boolean {
  return isShortage(rejection) && rejection.message.endsWith(mixedEnding);
}

/** What a group answers to every call once `ReplicatedState.markLost` was called. */
export const lostGroupMessage =
  'the data of this group was lost with its members, and `quorate recover` could not bring it back. To start the group empty, remove it with removeGroup';
export const saysGroupLost = (message: string): boolean => message === lostGroupMessage;

/** How the failure for a result that cannot be encoded begins. Level 1 also hashes it. */
export const unencodableMessage = 'the result is no MessagePack value: ';
export const saysUnencodable = (message: string): boolean => message.startsWith(unencodableMessage);

/** It is sent as ERR_OVERLOADED, after which clients of every release retry at the same leader. */
export const unknownDateMessage =
  'the command needs the date, but no majority of the clocks agrees and some have not answered. ' +
  'Synchronize the clocks, and start the nodes that are down';
/** Takes its place on a store if no clock is known to differ. It never leaves the process of its instance. */
export const silentInstancesMessage =
  'the command needs the date, which a majority of the instances has to confirm';
export const saysDateUnknown = (message: string): boolean =>
  message === unknownDateMessage || message === silentInstancesMessage;

/** It is sent as ERR_OVERLOADED. Clients then send smaller batches. */
export const busyMessage = (commandsMax: number): string =>
  `the leader cannot apply the batch soon; commands per batch: ${commandsMax}`;

/** Undefined for any other message. */
export function commandsMaxIn(message: string): number | undefined {
  const [, count] =
    /^the leader cannot apply the batch soon; commands per batch: ([1-9]\d*)$/.exec(message) ?? [];
  return count === undefined ? undefined : Number(count);
}

/** It tells the health why a leader answers no reads. */
export const unappliedText = 'has not finished applying';
export const saysUnapplied = (problem: string): boolean => problem.includes(unappliedText);

/** The option of `Cluster.start` that starts a group whose replicas do not compute the state that they had. */
export const acceptOption = 'acceptReplayedState';
export const offersAcceptOption = (message: string): boolean => message.includes(acceptOption);

/** A member that gets this rejection from a peer stops for good. */
export const replacedText = (clusterId: string): string =>
  `belongs to cluster ${clusterId}, which was replaced by \`quorate recover\``;
export const saysReplaced = (message: string, clusterId: string): boolean =>
  message.includes(replacedText(clusterId));

/** It tells `quorate recover` that the process at an address has no data. */
export const foundingText = 'waiting to found or join';
export const saysFounding = (message: string): boolean => message.includes(foundingText);

/** It tells a running client that it was revoked. */
export const unlistedText = 'clientsFile does not list exactly one client';
export const saysUnlisted = (message: string): boolean => message.includes(unlistedText);

/** It tells `quorate swap` that the members lack the protocol. */
export const unknownProtocolText = 'is not a key of the option protocols';
export const saysProtocolUnknown = (message: string): boolean => message.includes(unknownProtocolText);

/** Scripts and migrations read from it which SQL statement has failed. `index` counts from 0. */
export const failedStatementMessage = (index: number, reason: string): string =>
  `statement ${index + 1} of the batch: ${reason}`;

export function failedStatementIn(message: string): { index: number; reason: string } | undefined {
  const [prefix, number] = /^statement (\d+) of the batch: /.exec(message) ?? [];
  if (prefix === undefined) return undefined;
  return { index: Number(number) - 1, reason: message.slice(prefix.length) };
}
