/** What a service has to know about its process when the cluster has addresses. */
import type { GroupSource } from './group-source.ts';

export interface NetworkRole {
  /** The members that run in this process, or in the owner of its shared directory. A client has none. */
  readonly ownMembers: readonly string[];
  readonly hasClientSecret: boolean;
  /** The longest one. */
  readonly electionTimeoutMs: number;
  /** Emits the cluster's `warning` event. */
  warn(message: string): void;
  /**
   * For each member that has ever answered, whether it ran this service actor at the time. The members are asked again
   * unless one is known to run it.
   */
  membersRunning(actor: string): Promise<ReadonlyMap<string, boolean>>;
}

/** By the signal `stopped`, which a wrapper of a cluster shares with it. */
const roles = new WeakMap<AbortSignal, NetworkRole>();

/** Undefined for a cluster without addresses, and on a node. */
export function networkRoleOf({ stopped }: Pick<GroupSource, 'stopped'>): NetworkRole | undefined {
  return roles.get(stopped);
}

export function setNetworkRole({ stopped }: Pick<GroupSource, 'stopped'>, role: NetworkRole): void {
  roles.set(stopped, role);
}
