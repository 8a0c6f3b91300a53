/**
 * The number above which a restored cluster counts.
 *
 * A backup cannot know what its cluster gave out later, nor what an earlier restore of it did. All that these share is
 * time, so the number follows from the wall clock, and grows faster than any group counts.
 */

import { CodedError, optionInvalid } from '@quorate/core';
import { isWhole } from '@quorate/core/internal';
import { countAt } from '../../format/count-at.ts';
import type { Manifest } from './manifest.ts';

/** Leaves as many numbers again to be counted. */
const givenMax = 2 ** 52;

/** @throws CodedError ERR_OPTION_INVALID */
export function countFromOf(
  { groups, timeMs }: Pick<Manifest, 'groups' | 'timeMs'>,
  nowMs: number,
  given: unknown,
): number {
  const highest = groups.reduce((most, { position }) => Math.max(most, position), 0);
  if (given !== undefined) {
    if (isWhole(given, highest + 1, givenMax)) return given as number;
    throw optionInvalid('countFrom', given, `a whole number above ${highest}, and at most 2^52`);
  }
  const byClock = countAt(nowMs);
  if (nowMs >= timeMs && byClock > highest && Number.isSafeInteger(byClock)) return byClock;
  const [now, then] = [nowMs, timeMs].map((ms) => new Date(ms).toISOString());
  const line =
    `the clock of this machine (${now}) gives no number above those of the backup (of ${then}, counted to ${highest}), ` +
    'so fencing tokens could be issued twice: set the clock, or pass the option countFrom';
  throw new CodedError('ERR_OPTION_INVALID', line, { option: 'countFrom', highest });
}
