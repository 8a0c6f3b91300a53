/** A counter that always has a deadline ahead, so that lease time passes. */
import { defineStateMachine } from '@quorate/consensus';

export const timedCounter = defineStateMachine<number, null, number>({ version: 1 }, () => {
  let value = 0;
  return {
    apply(add) {
      value += add;
      return value;
    },
    query: () => value,
    wakeAtMs: () => 2 ** 40,
    wake: () => undefined,
    snapshot: () => value,
    restore(saved) {
      value = saved as number;
    },
  };
});
