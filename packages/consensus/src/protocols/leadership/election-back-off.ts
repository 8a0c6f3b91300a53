/**
 * Election back-off: a leader that lost its lead because its disk stalled leaves elections to the others for a while.
 *
 * A disk that stalled once may do so again, and a leader that comes and goes is worse than another one. So the wait
 * doubles with every stall, up to a limit, for this node may be the only one that can win. After a time without a stall
 * that is longer than the longest wait, the disk counts as repaired.
 */
export interface ElectionBackOff {
  /** How often the wait may double. */
  readonly doublingsMax: number;
  /** How often this node lost its lead because of its disk, lately. */
  stalls: number;
  /** Until then it does not stand. */
  untilMs: number;
}

export function newElectionBackOff(doublingsMax: number): ElectionBackOff {
  return { doublingsMax, stalls: 0, untilMs: Number.NEGATIVE_INFINITY };
}

export function mayStand({ untilMs }: ElectionBackOff, nowMs: number): boolean {
  return nowMs >= untilMs;
}

export function noteDiskStalled(backOff: ElectionBackOff, nowMs: number, electionTimeoutMaxMs: number): void {
  const { doublingsMax, untilMs } = backOff;
  const longestMs = 2 ** doublingsMax * electionTimeoutMaxMs;
  if (nowMs - untilMs > longestMs) backOff.stalls = 0;
  backOff.stalls += 1;
  backOff.untilMs = nowMs + Math.min(2 ** backOff.stalls * electionTimeoutMaxMs, longestMs);
}
