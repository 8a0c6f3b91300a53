/** Counts its commands. It cannot get through `hang` and `exit`, nor through the deadline that `hang later` sets. */
import { defineStateMachine } from '@quorate/consensus';

const hang = () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);

export default defineStateMachine({ version: 1 }, () => {
  let state = { count: 0, isDue: false };
  return {
    apply(command) {
      if (command === 'throw') throw new Error('rejected');
      if (process.env['STOPPING_IS_FIXED'] !== undefined) return ++state.count;
      if (command === 'hang') hang();
      if (command === 'exit') process.exit(1);
      state.isDue = command === 'hang later';
      return ++state.count;
    },
    wakeAtMs: () => (state.isDue ? 0 : undefined),
    wake: hang,
    query: () => state.count,
    snapshot: () => state,
    restore(saved) {
      state = saved;
    },
  };
});
