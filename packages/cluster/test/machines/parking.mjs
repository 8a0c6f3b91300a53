/** Counts its commands. A query tells how often the node's thread has blocked. */
import { defineStateMachine } from '@quorate/consensus';

let waits = 0;
const { wait } = Atomics;
Atomics.wait = (...given) => {
  waits += 1;
  return wait(...given);
};

export default defineStateMachine({ version: 1 }, () => {
  let count = 0;
  return {
    apply: () => ++count,
    query: () => waits,
    snapshot: () => count,
    restore(saved) {
      count = saved;
    },
  };
});
