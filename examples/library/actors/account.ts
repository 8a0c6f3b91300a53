/** What one reader owes the library. */
import { defineRejection } from 'quorate';
import { defineDurableActor } from 'quorate/services';

export const Overpaid = defineRejection<{ excess: number }>('OVERPAID');

export default defineDurableActor({
  state: { owed: 0 },
  methods: {
    charge({ state }, cents: number) {
      state.owed += cents;
      return state.owed;
    },
    pay({ state }, cents: number) {
      state.owed -= cents;
      if (state.owed < 0) throw new Overpaid('That is too much.', { excess: -state.owed });
      return state.owed;
    },
  },
});
