/** The keys under a prefix as a range of a sorted map. */

import type { ReadRange } from '../format/message.ts';
import { since } from '../format/rule-versions.ts';

/** `from` is included, and `to` is not. */
export type Bounds = readonly [from: string, to: string | undefined];

/** From the first key with the prefix that follows `after`, up to and without the first that lacks the prefix. */
export function boundsOf(prefix: string, after: string | null): Bounds {
  return [after === null || after < prefix ? prefix : `${after}\0`, firstBeyond(prefix)];
}

/** The keys with the prefix in [`from`, `to`). Null means unbounded. */
export function boundsWithin(prefix: string, from: string | null, to: string | null): Bounds {
  const beyond = firstBeyond(prefix);
  return [
    from === null || from < prefix ? prefix : from,
    to === null || (beyond !== undefined && beyond < to) ? beyond : to,
  ];
}

/** @param version of the state machine */
export function boundsOfRead(
  { 0: prefix, 1: after, 2: through, 5: isHalfOpen }: ReadRange,
  version: number,
): Bounds {
  if (isHalfOpen === true && version >= since.halfOpenRanges) return boundsWithin(prefix, after, through);
  return boundsWithin(prefix, after === null ? null : `${after}\0`, through === null ? null : `${through}\0`);
}

/** The lowest string above all that have the prefix; undefined if there is none. */
function firstBeyond(prefix: string): string | undefined {
  for (let at = prefix.length - 1; at >= 0; at--) {
    const unit = prefix.charCodeAt(at);
    if (unit < 0xffff) return prefix.slice(0, at) + String.fromCharCode(unit + 1);
  }
  return undefined;
}
