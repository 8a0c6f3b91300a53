/** Replaces the copies of shards on lost nodes. The controller of a cluster runs it, whether or not a `Kv` is open. */

import type { GroupSource } from '@quorate/cluster/groups/group-source';
import type { HandOver } from '@quorate/cluster/groups/service-hand-over';
import type { ControlledService } from '@quorate/cluster/groups/service-registry';
import { pause } from '@quorate/core/internal';
import { Call } from '../client/call.ts';
import { ServiceGroup, servicesGroupName } from '../client/service-group.ts';
import { TunedWork } from '../client/tuned-work.ts';
import { onePer } from '../collections/one-per.ts';
import { checksPerLoss, type Rebalancer } from './rebalancer.ts';
import { Shards } from './shards.ts';

export const lostAfterMsDefault = 30_000;
const checkEveryMs = 250;

/** By root group. */
export const shardUpkeepOf = onePer((_: ServiceGroup) => new TunedWork({ lostAfterMs: lostAfterMsDefault }));

export async function startShardUpkeep(
  cluster: GroupSource,
  signal: AbortSignal,
  { isForHandOver }: { readonly isForHandOver: boolean },
): Promise<ControlledService> {
  const handOver = (step: HandOver): Promise<void> => fill(cluster, step);
  if (isForHandOver) return { handOver };
  const { clock } = cluster;
  using opening = new Call(clock, { signal });
  const root = await ServiceGroup.open(cluster, servicesGroupName, {
    ...opening.remaining(),
    waitForLeader: false,
  });
  void shardUpkeepOf(root).run(cluster, signal, async ({ lostAfterMs }, call) => {
    // The pause comes first, because the app may still be creating the other shards.
    await pause(clock, lostAfterMs / checksPerLoss, call.signal);
    const shards = Shards.of(root) ?? (await openShards(cluster, root, call));
    await shards?.rebalancer?.keepReplicated(lostAfterMs, call);
  });
  // Until the shards are open here, `health()` still finds each one that cannot tolerate a failure.
  const shortfalls = () => Shards.of(root)?.rebalancer?.shortfalls(root.status().members.length) ?? [];
  return {
    handOver,
    async problems() {
      const { length } = shortfalls();
      const lack = Shards.of(root)?.rebalancer?.lackOfRoom;
      return [
        ...(length === 0 ? [] : [`${length} ${length === 1 ? 'shard is' : 'shards are'} missing replicas`]),
        ...(lack === undefined ? [] : [`the repair waits for room: ${lack}`]),
      ];
    },
    copies: () => ({ missing: shortfalls().reduce((sum, count) => sum + count, 0) }),
  };
}

/** Shards are groups, which a change takes off the leaving nodes itself. Only this service knows how many replicas they need. */
async function fill(cluster: GroupSource, { phase, signal, onProgress }: HandOver): Promise<void> {
  if (phase !== 'fill') return;
  using call = new Call(cluster.clock, { signal });
  await (await rebalancerOf(cluster, call))?.fill(call, onProgress);
}

export async function* checkShards(cluster: GroupSource, node: string): AsyncGenerator<string> {
  using call = new Call(cluster.clock, { signal: cluster.stopped });
  const rebalancer = await rebalancerOf(cluster, call);
  for (; ; await pause(cluster.clock, checkEveryMs, call.signal)) {
    call.throwIfAborted();
    const missing = rebalancer?.missingOn(node) ?? 0;
    if (missing === 0) return;
    yield `has not received ${missing} of its shards yet`;
  }
}

async function rebalancerOf(cluster: GroupSource, call: Call): Promise<Rebalancer | undefined> {
  const root = await ServiceGroup.open(cluster, servicesGroupName, call.remaining());
  return (await Shards.open(cluster, root, {}, call)).rebalancer;
}

/** A failure is retried after the next pause. */
async function openShards(
  cluster: GroupSource,
  root: ServiceGroup,
  outer: Call,
): Promise<Shards | undefined> {
  using call = new Call(cluster.clock, { signal: outer.signal });
  return await Shards.open(cluster, root, {}, call).catch(() => undefined);
}
