/** Takes out the guard that keeps wall clocks away from lease time. */
import { method } from './removal.ts';

/** The first byte of a stamped payload, and where its lease time stands. */
const kindStamped = 6;
const leaseTimeAt = 9;

export const stampsByWallClock = method(
  'consensus/src/replica/epoch-run.ts#EpochRun#input',
  (input) => (run, given) => {
    for (const { payload, timeMs } of given.proposals ?? []) {
      if (payload[0] === kindStamped)
        new DataView(payload.buffer, payload.byteOffset).setFloat64(leaseTimeAt, timeMs);
    }
    return input.call(run, given);
  },
);
