/** A lock outlasts 0.4 of its `ttlMs` without a leader, and between machines an election can take two timeouts. */
import type { GroupSource } from '@quorate/consensus';
import { networkRoleOf } from '@quorate/consensus/internal';

const electionTimeoutsMin = 5;

/** The clusters that have had the warning, by their signal `stopped`. */
const warned = new WeakSet<AbortSignal>();

export function warnOfShortTtl(cluster: GroupSource, ttlMs: number): void {
  const role = networkRoleOf(cluster);
  const leastMs = electionTimeoutsMin * (role?.electionTimeoutMs ?? 0);
  if (ttlMs >= leastMs || warned.has(cluster.stopped)) return;
  warned.add(cluster.stopped);
  role?.warn(
    `locks with a ttlMs of ${ttlMs} may be lost during an election; use at least ${leastMs}, which is five election timeouts`,
  );
}
