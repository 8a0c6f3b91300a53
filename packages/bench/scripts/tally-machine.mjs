/** Counts its commands: a state so small that a start costs only what the log costs. */
import { defineStateMachine } from '@quorate/consensus';

export default defineStateMachine({ version: 1 }, () => {
  let count = 0;
  return {
    apply: () => ++count,
    query: () => count,
    snapshot: () => count,
    restore(saved) {
      count = saved;
    },
  };
});
