/**
 * Wall time: the time by which the state machine of the services expires keys and starts scheduled jobs. Unlike lease time
 * it is a date, so it also passes while the cluster is down.
 *
 * The proposer of an entry stamps it with the time on which a majority of the clocks agree (`replica/wall-time/`). Releases
 * before this one cannot decode such a stamp, so it is written only for a version of a state machine that uses it.
 */
import type { WallStamp } from '../format/payload.ts';
import type { WakeContext } from '../state-machine.ts';

/** Clocks that differ by no more than this agree. */
export const wallSkewMsMax = 3_000;

/** Such as `5 s ahead of` or `5 s behind`. */
export function describeSkew(aheadMs: number): string {
  return `${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
}

export interface WallTimeUser {
  /**
   * Called before the commands of each entry. It must be deterministic, like `apply`.
   * @param isWake whether the entry has no commands, so that work which is due delays none
   * @param warn reports an error of the app's code that no caller receives
   */
  advance(stamp: WallStamp, context: WakeContext, isWake: boolean, warn?: (error: Error) => void): void;
  /** The wall time at which it wants an entry without commands: 0 if work is left over, and infinite for never. */
  wakeAtMs(): number;
  /** Whether the command may set or check a deadline by the time of its entry. Only the proposer asks. */
  needsDate(command: unknown): boolean;
  /** Whether an agreed stamp of `ms` would set its time back. */
  isSetBackBy(ms: number): boolean;
  /**
   * The earliest wall time at which an answer ceases to be true, among the queries since the last call. This is not part of
   * the replicated state.
   */
  takeValidUntilMs(): number;
}
