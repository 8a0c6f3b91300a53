/** A durable actor without `version`, whose format follows the releases of Quorate. */
import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { count: 0 },
  methods: { place: ({ state }) => ++state.count },
});
