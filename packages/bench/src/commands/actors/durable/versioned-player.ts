/** The baseline for the calls of `player.ts`. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  version: 1,
  state: { count: 0 },
  methods: { add: ({ state }) => ++state.count },
});
