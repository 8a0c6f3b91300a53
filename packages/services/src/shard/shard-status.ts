/** Reports where the shards are, for operators and monitoring. */
import type { Call } from '../client/call.ts';
import type { Shards } from './shards.ts';

/** The state of one shard, as last reported by its replicas. See {@link Kv.shards}. */
export interface ShardStatus {
  /** The number of the shard, starting at 0, as returned by {@link Kv.shardOf}. */
  readonly shard: number;
  /** The name of the shard's replicated group. */
  readonly group: string;
  /** The nodes that hold a replica of the shard. */
  readonly members: readonly string[];
  /** The members that cannot vote, during a `replace` or after one has failed. */
  readonly learners: readonly string[];
  /** The shard's leader, or `undefined` if none is known. */
  readonly leader: string | undefined;
  /** The members that the shard will have, while this process is moving it or is about to. */
  readonly movingTo: readonly string[] | undefined;
  /** The number of keys in the shard, or `undefined` if no replica responded within a second. */
  readonly keys: number | undefined;
}

export async function statusOfShards(shards: Shards, call: Call): Promise<readonly ShardStatus[]> {
  const options = {
    consistency: 'session',
    timeoutMs: Math.max(1, Math.min(1_000, call.leftMs / 2)),
  } as const;
  const countKeys = (shard: number): Promise<number | undefined> =>
    shards
      .at(shard)
      .query<number>(['size'], options)
      .catch(() => undefined);
  const counts = await call.unlessAborted(() => Promise.all(shards.under('').map(countKeys)));
  return counts.map((keys, shard) => {
    const group = shards.at(shard);
    const { members, leader, nodes } = group.status();
    const learners = members.filter((node) => nodes[node]?.role === 'learner');
    return {
      shard,
      group: group.name,
      members,
      learners,
      leader,
      movingTo: shards.rebalancer?.movingTo(shard),
      keys,
    };
  });
}
