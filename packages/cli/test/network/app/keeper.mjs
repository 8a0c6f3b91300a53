/** A state that grows by each command, so that a test can choose the size of its snapshot. */
import { defineStateMachine } from '@quorate/consensus';

export default defineStateMachine({ version: 1 }, () => {
  let kept = [];
  return {
    apply: (bytes) => kept.push(bytes.slice()),
    query: () => kept.length,
    snapshot: () => [...kept],
    restore: (saved) => {
      kept = saved;
    },
  };
});
