/** What one reader owes the library. */
import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { owed: 0 },
  methods: {
    charge({ state }, cents: number) {
      state.owed += cents;
      return state.owed;
    },
    pay({ state }, cents: number) {
      state.owed -= cents;
      if (state.owed < 0) throw Object.assign(new Error('That is too much.'), { code: 'OVERPAID' });
      return state.owed;
    },
  },
});
