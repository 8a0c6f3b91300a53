/** What the owner of a directory and its guests tell each other about themselves. */

import { flag, integer, list, type NodeId, type Schema, text, tuple } from '@quorate/core';
import type { HostView } from '../../app/host.ts';
import type { GuestVersions, Versions } from '../../format/guest-versions.ts';
import type { NodeStatus } from '../../groups/cluster-status.ts';

/** The name of the owner on the link to a guest. */
export const ownerName = 'owner' as NodeId;
export const ownerSocket = 'owner.sock';

export interface RosterNode {
  readonly name: NodeId;
  readonly isUp: boolean;
  /** The name of its socket, while its replicas are open. Each start of the node has another one. */
  readonly socket?: string | undefined;
  readonly failure?: NodeStatus['failure'];
  readonly outage?: string | undefined;
}

/** A service whose data has to be handed over before a node leaves. */
export interface NeededStep {
  readonly name: string;
  /** Whether the controller runs it, for the group of this name. Otherwise it was given to `spawn`. */
  readonly isControlled: boolean;
  readonly hasOwnTimeouts: boolean;
}

/**
 * From the owner, as JSON, whenever something in it changes. With addresses it includes the secret, because a guest has
 * the rights of the app and has to reach the other machines itself.
 */
export interface Roster extends Pick<HostView, 'identity' | 'tuning' | 'network'> {
  readonly nodes: readonly RosterNode[];
  readonly modules: readonly (readonly [key: string, url: string])[];
  /** Those of the owner's process. */
  readonly versions: Versions;
  /** The next owner counts these guests until they have had time to reconnect. */
  readonly guests: GuestVersions;
  /** The next owner inherits these, so that it starts no change before the guests with the steps are back. */
  readonly steps: readonly NeededStep[];
  /** How many guests try to take over before this one. */
  readonly rank: number;
}

/** From a guest, when it joins and whenever something in it changes. */
export type Offer = readonly [
  canOwn: boolean,
  startedAtMs: number,
  modules: readonly (readonly [key: string, url: string])[],
  controlled: readonly string[],
];

export const nameSchema = text(128);
export const urlSchema = text(16_384);
const namesMax = 10_000;

export const versionsSchema: Schema<Versions> = list(tuple(nameSchema, integer()), namesMax);

export const offerSchema: Schema<Offer> = tuple(
  flag,
  integer(),
  list(tuple(nameSchema, urlSchema), namesMax),
  list(nameSchema, namesMax),
);

/** Whether a process with the versions `own` probably cannot open what one with the versions `other` has written. */
export function isOutdated(own: Versions, other: Versions): boolean {
  const versions = new Map([['', 0], ...own]);
  return other.some(([key, version]) => (versions.get(key) ?? version) < version);
}
