/** An actor whose refusals are final, because they are results. */
import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { owed: 0 },
  methods: {
    charge({ state }, cents: number) {
      state.owed += cents;
    },
    pay({ state }, cents: number) {
      const isBooked = cents <= state.owed;
      if (isBooked) state.owed -= cents;
      return { isBooked, owed: state.owed };
    },
  },
});
