/** Sets the options of the store's background work in a process that does not use the store. */

import type { GroupSource } from '@quorate/cluster/groups/group-source';
import type { CallOptions } from '@quorate/consensus';
import { Call } from '../client/call.ts';
import { ServiceGroup, servicesGroupName } from '../client/service-group.ts';
import { checkWhole } from '../format/limits.ts';
import { shardUpkeepOf } from '../shard/upkeep.ts';

/** Unlike `Kv.open`, it leaves the layout of a new store to the first app that opens it. */
export async function tuneShardUpkeep(
  cluster: GroupSource,
  { lostAfterMs, ...limits }: CallOptions & { readonly lostAfterMs?: number },
): Promise<void> {
  if (lostAfterMs === undefined) return;
  checkWhole('lostAfterMs', lostAfterMs, 1_000, 7 * 24 * 3_600_000);
  using call = new Call(cluster.clock, limits);
  shardUpkeepOf(await ServiceGroup.open(cluster, servicesGroupName, call.remaining())).tune({ lostAfterMs });
}
