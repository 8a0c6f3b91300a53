/** What the command line uses of a cluster beyond its public API. None of it opens or creates a group. */

import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import type { NamedGroup } from '@quorate/consensus/format/group-catalog';
import type { NodeReports } from '@quorate/consensus/format/node-message';
import { invariant } from '@quorate/core';
import type { NodeRuntime } from '@quorate/core/internal';
import type { Group } from '../groups/group.ts';

export interface Observer {
  /** That of the app's thread, in which the bench starts further clients. */
  readonly runtime: Pick<NodeRuntime, 'spawn'>;
  /** The value of the option `groups`. */
  numberedGroups(): number;
  /** Reads the catalog, which needs a quorum of group 0. */
  namedGroups(options: CallOptions): Promise<readonly NamedGroup[]>;
  /** Calls a group without its module. From then on, all calls of this process use the version that is now in force. */
  reach(group: NamedGroup, options: CallOptions): Promise<Group>;
  /** For each node its metrics and its positions in up to 256 groups, or why it has not answered. It needs no quorum. */
  survey(
    groups: readonly number[],
    timeoutMs: number,
  ): Promise<ReadonlyMap<string, NodeReports['report-metrics'] | string>>;
  /** As `survey`, but each node adds its latest `slowSyncs` instead of positions. */
  surveySyncs(timeoutMs: number): ReturnType<Observer['survey']>;
  /** Resolves when a quorum has confirmed the leader of a group, by default 0, as for a linearizable read. */
  confirmLeader(options: CallOptions, group?: number): Promise<unknown>;
  /** See `transfer-away.ts`. */
  transferAway(node: string, options: CallOptions): Promise<ReadonlyMap<string, number>>;
  /** Leaves the background work of the services, such as repair, to the other processes. */
  retireController(): void;
}

const observers = new WeakMap<object, Observer>();

export function setObserver(cluster: object, observer: Observer): void {
  observers.set(cluster, observer);
}

export function observerOf(cluster: object): Observer {
  const observer = observers.get(cluster);
  invariant(observer !== undefined, 'every Cluster has an observer');
  return observer;
}
