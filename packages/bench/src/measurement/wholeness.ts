/**
 * Whether a cluster is whole: every node is up, follows the same leader, and has caught up.
 */
import type { Cluster, ClusterStatus } from '@quorate/cluster';
import { type Clock, CodedError } from '@quorate/core';
import { pause } from '@quorate/core/internal';

type Status = Pick<ClusterStatus, 'leader' | 'nodes'>;

/** Nodes report how far they are with every second heartbeat, so asking more often than this shows nothing new. */
const pollMs = 5;

/**
 * Waits until the cluster is whole, and every node has applied what was committed at the call.
 * @throws CodedError `ERR_NO_QUORUM` when that takes longer than `withinMs`
 */
export async function awaitWhole(
  cluster: Pick<Cluster, 'status'>,
  { clock, withinMs }: { readonly clock: Clock; readonly withinMs: number },
): Promise<{ readonly leader: string; readonly term: number }> {
  const deadlineMs = clock.nowMs() + withinMs;
  const { nodes } = cluster.status();
  const commitIndex = Math.max(...Object.values(nodes).map((node) => node.commitIndex));
  for (;;) {
    const status = cluster.status();
    const leader = leaderOfWhole(status, commitIndex);
    if (leader !== undefined) return leader;
    if (clock.nowMs() > deadlineMs) {
      const what = `the cluster did not become whole within ${withinMs} ms: ${describe(status)}`;
      throw new CodedError('ERR_NO_QUORUM', what, { withinMs });
    }
    await pause(clock, pollMs);
  }
}

/** The leader, if all other nodes follow it in the same term and have applied everything up to `commitIndex`. */
export function leaderOfWhole(
  { leader, nodes }: Status,
  commitIndex = 0,
): { readonly leader: string; readonly term: number } | undefined {
  const leads = leader === undefined ? undefined : nodes[leader];
  if (leader === undefined || leads?.role !== 'leader') return undefined;
  const isWhole = Object.entries(nodes).every(([name, { role, term, appliedIndex }]) => {
    const isInPlace = role === (name === leader ? 'leader' : 'follower');
    return isInPlace && term === leads.term && appliedIndex >= commitIndex;
  });
  return isWhole ? { leader, term: leads.term } : undefined;
}

function describe({ nodes }: Status): string {
  return Object.entries(nodes)
    .map(
      ([name, { role, term, appliedIndex }]) => `${name} is ${role} in term ${term}, applied ${appliedIndex}`,
    )
    .join('; ');
}
