/** A state machine that keeps, returns and throws what it is given. */
import { defineStateMachine } from '@quorate/consensus';

export default defineStateMachine({ version: 1 }, () => {
  let kept = [];
  function answer({ value, fails }) {
    if (fails) throw Object.assign(new Error('as asked'), { code: 'ASKED', details: { value } });
    return value;
  }
  return {
    apply(command) {
      const result = answer(command);
      kept.push(result);
      return result;
    },
    query: (query) => (query === 'kept' ? kept : answer(query)),
    snapshot: () => kept,
    restore(saved) {
      kept = saved;
    },
  };
});
