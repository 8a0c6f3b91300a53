import { defineStateMachine } from '@quorate/consensus';

/** A counter whose query reports the memory of the thread that it runs in. */
export default defineStateMachine({ version: 1 }, () => {
  let count = 0;
  return {
    apply: () => ++count,
    query: () => process.memoryUsage(),
    snapshot: () => count,
    restore: (saved) => {
      count = saved;
    },
  };
});
