/** A lock outlasts 0.4 of its `ttlMs` without a leader, and between machines an election can take two timeouts. */
import type { GroupSource } from '@quorate/consensus';
import { environmentOf } from '@quorate/consensus/internal';

const electionTimeoutsMin = 5;
/** The rule in the manual, three times the pause, leaves a margin. */
const electionTimeoutsAdvised = 6;

/** The clusters that have had the warning, by their signal `stopped`. */
const warned = new WeakSet<AbortSignal>();

export function warnOfShortTtl(cluster: GroupSource, ttlMs: number): void {
  const { electionTimeoutMs = 0, warn } = environmentOf(cluster);
  if (ttlMs >= electionTimeoutsMin * electionTimeoutMs || warned.has(cluster.stopped)) return;
  warned.add(cluster.stopped);
  warn(
    `locks with a ttlMs of ${ttlMs} may be lost during an election; use at least ${electionTimeoutsAdvised * electionTimeoutMs}, which is three times the duration of an election`,
  );
}
