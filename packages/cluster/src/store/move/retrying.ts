/** Retries for a backup or a restore, whose requests are safe to repeat. */

import { type Clock, hasCode } from '@quorate/core';
import { retry } from '@quorate/core/internal';

/** Long enough to get past two members that hang and an election. */
const outageMsMax = 15_000;
const pauseMs = 100;

/** Repeats a step while the store is unavailable, for a limited time. It ends early if the store is closed. */
export function retrying<T>(clock: Clock, step: () => Promise<T>): Promise<T> {
  let failingSinceMs: number | undefined;
  return retry({ clock, backoff: [pauseMs, pauseMs] }, step, (error) => {
    failingSinceMs ??= clock.nowMs();
    return hasCode(error, 'ERR_NO_QUORUM') && clock.nowMs() - failingSinceMs <= outageMsMax;
  });
}
