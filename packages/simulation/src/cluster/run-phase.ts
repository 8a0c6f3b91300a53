/** One phase of a simulation: it has to end within a bounded time, and is checked after every step. */
import type { VirtualTime } from './virtual-time.ts';

export interface Phase {
  readonly isOver: () => boolean;
  readonly withinMs: number;
  /** The option that sets `withinMs`. */
  readonly option?: string | undefined;
  /** The time so far that does not count against `withinMs`. */
  readonly exemptMs?: () => number;
  /** What it means if the phase does not end. */
  readonly otherwise: string;
  /** Gives what does not hold, or undefined. */
  readonly check: () => string | undefined;
  /** The state of the cluster, for the message of a phase that does not end. */
  readonly describe: () => string;
}

/** @returns what did not hold, or undefined */
export async function runPhase(time: VirtualTime, phase: Phase): Promise<string | undefined> {
  const { isOver, withinMs, option, exemptMs = () => 0, otherwise, check, describe } = phase;
  const endMs = time.nowMs - exemptMs() + withinMs;
  const limit = `${withinMs} ms of virtual time${option === undefined ? '' : ` (the option ${option})`}`;
  let violation: string | undefined;
  const wentOn = await time.runUntil(() => {
    violation = check();
    if (violation !== undefined || isOver()) return true;
    if (time.nowMs - exemptMs() > endMs) violation = `${otherwise} within ${limit}: ${describe()}`;
    return violation !== undefined;
  });
  return wentOn ? violation : `nothing is left to happen, but ${otherwise}`;
}
