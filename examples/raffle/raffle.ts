/** A raffle as a replicated state machine: each entry is the winner with the same chance (reservoir sampling). */
import { defineStateMachine } from 'quorate';

export default defineStateMachine({ version: 1 }, () => {
  let state = { entries: 0, winner: 'nobody', sinceMs: 0 };
  return {
    apply(name: string, context) {
      // Every node runs this, so time and randomness must come from the context.
      const wins = context.random() < 1 / ++state.entries;
      if (wins) state = { ...state, winner: name, sinceMs: context.timeMs };
      return state.entries;
    },
    query: (_: 'state') => state,
    snapshot: () => state,
    restore(saved) {
      state = saved as typeof state;
    },
  };
});
