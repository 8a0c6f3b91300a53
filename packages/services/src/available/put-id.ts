/** Names the puts of a process, so that a node knows a repeated request for a dot. Two puts with one id would share a dot. */
import type { Clock } from '@quorate/core';

/** By clock and not random, so that a simulated run repeats. */
const counts = new WeakMap<Clock, number>();

/** The times distinguish this process from an earlier one of the same name; the node adds that name. */
export function nextPutId(clock: Clock): string {
  const count = (counts.get(clock) ?? 0) + 1;
  counts.set(clock, count);
  return `${count} ${clock.nowMs()} ${clock.wallMs()}`;
}
