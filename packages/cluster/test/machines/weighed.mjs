/** Counts commands. Its query collects the garbage of the node's thread, and returns the bytes that remain. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { defineStateMachine } from '@quorate/consensus';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc');

export default defineStateMachine({ version: 1 }, () => {
  let count = 0;
  return {
    apply: () => ++count,
    query(scope) {
      // Buffers are released one collection after the objects that refer to them.
      collect();
      collect();
      const { heapUsed, external } = process.memoryUsage();
      return scope === 'heap' ? heapUsed : heapUsed + external;
    },
    digest: () => count,
    snapshot: () => count,
    restore(saved) {
      count = saved;
    },
  };
});
