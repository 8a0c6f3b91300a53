import { defineStateMachine } from '@quorate/consensus';

/** The bare state machine of `measure-calls.ts`. */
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
