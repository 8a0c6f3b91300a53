/** What a break means for a state: past it, all counts continue as if the state had been restored from a backup there. */

import type { ReplicatedState } from '@quorate/consensus/state/replicated-state';
import { countAt } from '../../format/count-at.ts';
import type { Prefix } from './open-prefix.ts';

/** For a break at which the clock gives no higher number, because the data was restored with a larger `countFrom`. */
const stepMin = 2 ** 32;

/** The number above which the record at `revision` counts. */
export function floorAt({ identity, breaks }: Prefix, revision: number): number {
  let floor = identity.countFrom;
  for (const passed of breaks) {
    const byClock = countAt(passed.timeMs);
    if (passed.revision < revision) floor = byClock > floor ? byClock : floor + stepMin;
  }
  return floor;
}

/** To be called before the record at `revision` is applied, or the snapshot after it is restored. */
export function passBreaks(prefix: Prefix, state: ReplicatedState, revision: number): void {
  if (prefix.breaks.length > 0) state.countFrom(floorAt(prefix, revision));
}

/** What a start says for a day after a break. */
export function breakWarning({ breaks }: Prefix, wallMs: number): string | undefined {
  const last = breaks.at(-1);
  if (last === undefined || wallMs - last.timeMs > 86_400_000) return undefined;
  return (
    `the store ${last.isCertain ? 'has' : 'may have'} lost acknowledged writes in a fail-over or a restore before ` +
    `${new Date(last.timeMs).toISOString()}, so revisions and fencing tokens were raised`
  );
}
