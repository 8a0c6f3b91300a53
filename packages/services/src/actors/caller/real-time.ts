/** A simulation has to repeat exactly, so nothing in it may depend on real time or wait for real I/O. */
import { type Clock, systemClock } from '@quorate/core';

/** Clocks are passed on in wrappers, so this compares their readings and not their identities. */
export function isRealTime(clock: Pick<Clock, 'nowMs'>): boolean {
  const [before, reading, after] = [systemClock.nowMs(), clock.nowMs(), systemClock.nowMs()];
  return before <= reading && reading <= after;
}
