/** The actor of docs/start/tutorial.md, before it gets its timer. */
import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { visits: 0 },
  methods: {
    visit({ id, state }) {
      state.visits += 1;
      return `Hello ${id}, this is visit ${state.visits}`;
    },
  },
});
