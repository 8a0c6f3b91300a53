/** Notes when a group holds elections, whether or not anybody wins them. */

import type { Cluster, ClusterEvents, Group } from '@quorate/cluster';
import { pause } from '@quorate/core/internal';

interface Watch {
  readonly beganMs: number;
  /** The longest election timeout. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/**
 * An election that nobody wins causes no event, and with pre-vote it does not even raise the term. But members without
 * a leader try again within each timeout, so every such period counts as one election.
 * @returns the times since `beganMs`, once `signal` is aborted
 */
export async function watchElections(
  cluster: Pick<Cluster, 'on' | 'off' | 'clock'>,
  group: Pick<Group, 'number' | 'status'>,
  { beganMs, timeoutMs, signal }: Watch,
): Promise<number[]> {
  const { clock } = cluster;
  const timesMs: number[] = [];
  const hasLeader = (): boolean => Object.values(group.status().nodes).some(({ role }) => role === 'leader');
  const onLeader = (elected: ClusterEvents['leader'][0]): void => {
    if (elected.group === group.number) timesMs.push(clock.nowMs() - beganMs);
  };
  cluster.on('leader', onLeader);
  while (!signal.aborted) {
    const [hadLeader, count] = [hasLeader(), timesMs.length];
    await pause(clock, timeoutMs, signal);
    const isUndecided = !hadLeader && !hasLeader() && timesMs.length === count;
    if (isUndecided && !signal.aborted) timesMs.push(clock.nowMs() - beganMs);
  }
  cluster.off('leader', onLeader);
  return timesMs;
}
