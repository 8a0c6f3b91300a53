import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { cents: 0 },
  methods: {
    issue({ state }, cents: number) {
      state.cents += cents;
    },
  },
});
