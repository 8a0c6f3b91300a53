/** Finds the members whose clocks could leave the cluster without an agreed time if another member failed. */
import { wallSkewMsMax } from '@quorate/consensus/state/wall-time';
import type { TimedRoles } from './replica-lag.ts';

export interface WrongClock {
  /** Negative if it is behind. */
  readonly aheadMs: number;
  /** The member that it was compared with. */
  readonly of: string;
}

/**
 * From the median outwards, a clock is right if it agrees with all right ones before it. Agreement with a majority
 * would not be enough, because the clock in the middle may be the one that fails.
 * @param ownOffsetMs the requester's wall clock minus its monotonic clock, which only breaks a tie
 */
export function wrongClocks(
  nodes: ReadonlyMap<string, TimedRoles>,
  ownOffsetMs: number,
): ReadonlyMap<string, WrongClock> {
  // A node read its clock at an unknown moment of the round trip, so a slow answer never makes a clock wrong.
  const clocks = [...nodes].flatMap(([node, { wallMs, askedAtMs, answeredAtMs }]) =>
    wallMs === undefined
      ? []
      : [{ node, ms: wallMs - (askedAtMs + answeredAtMs) / 2, marginMs: (answeredAtMs - askedAtMs) / 2 }],
  );
  const offsets = [...clocks.map(({ ms }) => ms), ...(clocks.length % 2 === 0 ? [ownOffsetMs] : [])];
  const medianMs = offsets.sort((one, other) => one - other)[Math.floor(offsets.length / 2)] ?? 0;
  clocks.sort((one, other) => Math.abs(one.ms - medianMs) - Math.abs(other.ms - medianMs));
  const right: typeof clocks = [];
  const wrong = new Map<string, WrongClock>();
  for (const clock of clocks) {
    const other = right.find(
      ({ ms, marginMs }) => Math.abs(clock.ms - ms) > wallSkewMsMax + marginMs + clock.marginMs,
    );
    if (other === undefined) right.push(clock);
    else wrong.set(clock.node, { aheadMs: Math.round(clock.ms - other.ms), of: other.node });
  }
  return wrong;
}
