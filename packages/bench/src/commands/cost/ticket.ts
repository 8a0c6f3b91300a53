/** The actor whose calls over HTTP and whose queries `cost` counts. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { owner: '', votes: 0 },
  indexes: { byOwner: ['owner', 'votes'] },
  methods: {
    assign({ state }, owner: string) {
      state.owner = owner;
    },
    vote: ({ state }) => ++state.votes,
  },
});
