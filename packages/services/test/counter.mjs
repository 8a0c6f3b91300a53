import { defineStateMachine } from '@quorate/consensus';

/** A bare state machine. */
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
