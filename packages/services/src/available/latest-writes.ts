/** When each node last acknowledged a write of this process. A node that falls silent may be the only one that has it. */
import type { ActorSource } from '@quorate/consensus';

/** By the signal `stopped` of the cluster. */
const byCluster = new WeakMap<AbortSignal, Map<string, number>>();

/** By node, on the clock of the cluster. */
export function latestWritesOf({ stopped }: Pick<ActorSource, 'stopped'>): Map<string, number> {
  const latest = byCluster.get(stopped) ?? new Map<string, number>();
  byCluster.set(stopped, latest);
  return latest;
}
