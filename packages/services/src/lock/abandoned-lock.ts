/**
 * On etcd, lease time passes only while an instance runs. A cron job that tries a lock and exits would hardly advance it,
 * and so find the lock of a killed run held for many runs. This tells when such a call should wait for the lease to end.
 */
import type { Cluster } from '@quorate/cluster/cluster';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import type { Call } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import type { HolderRow } from '../format/message.ts';

/** The lowest token that this process was granted in each group. Holders with a lower one are in other processes. */
const firstTokens = new WeakMap<ServiceGroup, number>();

export function noteGranted(group: ServiceGroup, token: number): void {
  firstTokens.set(group, Math.min(token, firstTokens.get(group) ?? token));
}

/** Whether the lock is held only by other processes, although no other instance is listed. Safety does not depend on it. */
export async function isAbandoned(
  cluster: GroupSource & Partial<Pick<Cluster, 'instances'>>,
  group: ServiceGroup,
  name: string,
  call: Call,
): Promise<boolean> {
  const instances = await call.step(async (options) => cluster.instances?.(options));
  if (instances?.every(({ isSelf }) => isSelf) !== true) return false;
  const [, holders] = await group.queryIn<readonly [string, readonly HolderRow[]]>(call, [
    'holders',
    name,
    null,
  ]);
  return holders.every(([token]) => token < (firstTokens.get(group) ?? Number.POSITIVE_INFINITY));
}
