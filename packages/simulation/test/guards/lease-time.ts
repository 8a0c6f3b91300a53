/** Takes out the guard that keeps wall clocks away from lease time. */
import { method } from './removal.ts';

/** The first bytes that a stamped payload can have, and where its lease time stands. */
const stampedKinds = [6, 11];
const leaseTimeAt = 9;

export const stampsByWallClock = method(
  'consensus/src/replica/epoch-run.ts#EpochRun#input',
  (input) => (run, given) => {
    for (const { payload, timeMs } of given.proposals ?? []) {
      if (stampedKinds.includes(payload[0] ?? 0))
        new DataView(payload.buffer, payload.byteOffset).setFloat64(leaseTimeAt, timeMs);
    }
    return input.call(run, given);
  },
);
