/** Counts the commands that are JSON. The others throw an error whose message depends on the version of Node. */
import { defineStateMachine } from 'quorate';

export default defineStateMachine({ version: 1 }, () => {
  let parsed = 0;
  return {
    apply(text) {
      const value = JSON.parse(text);
      parsed += 1;
      return value;
    },
    query: () => parsed,
    digest: () => parsed,
    snapshot: () => parsed,
    restore(saved) {
      parsed = saved;
    },
  };
});
