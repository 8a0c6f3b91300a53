/** A member of a pool. Each page counts how often it was begun, and one page ends the thread with a stray error. */
import { setTimeout as sleep } from 'node:timers/promises';
import { defineActor } from '@quorate/core';

export default defineActor(({ node, argument: begun }) => ({
  async receive({ page, isFatal }) {
    Atomics.add(begun, page, 1);
    if (isFatal) {
      setImmediate(() => {
        throw new Error('a stray error');
      });
      await new Promise(() => {});
    }
    await sleep(2);
    return node;
  },
}));
