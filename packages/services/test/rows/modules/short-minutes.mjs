/** The ledger. In the thread of the node that loads it, a wait of exactly one minute takes three seconds. */
import { isMainThread } from 'node:worker_threads';
import { systemClock } from '@quorate/core';

const { after } = systemClock;
if (!isMainThread) systemClock.after = (delayMs, run) => after(delayMs === 60_000 ? 3_000 : delayMs, run);

export { default } from '../../../../cluster/test/machines/ledger.mjs';
