/** Opens the store that all services of a cluster share, and finds the groups of its shards. */
import type { Cluster } from '@quorate/cluster';
import { Kv, servicesGroupName } from '@quorate/services';
import type { Layout } from '../measurement/result.ts';
import { type LoadedGroup, unhurried } from './kind.ts';

/** @param firstKey one that the load uses; `group` is that of its shard */
export async function openStore(
  cluster: Cluster,
  { shards, replicas }: Layout,
  firstKey: string,
): Promise<{ readonly kv: Kv; readonly group: LoadedGroup }> {
  const kv = await Kv.open(cluster, {
    ...(shards === undefined ? {} : { shards }),
    ...(replicas === undefined ? {} : { replicas }),
    ...unhurried,
  });
  const name = (await kv.shards(unhurried))[kv.shardOf(firstKey)]?.group as string;
  return { kv, group: await shardGroup(cluster, name) };
}

/** Its `reconfigure` changes all shards, so that a swap concerns the whole load. */
export async function shardGroup(cluster: Cluster, name: string): Promise<LoadedGroup> {
  const group = await cluster.openGroup(name, { stateMachine: servicesGroupName, ...unhurried });
  if (name === servicesGroupName) return group;
  return {
    number: group.number,
    status: () => group.status(),
    transferLeadership: (node, options) => group.transferLeadership(node, options),
    async reconfigure(order, options) {
      await cluster.reconfigure(order, options);
      return group.status().epoch;
    },
  };
}
