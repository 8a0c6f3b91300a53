/** The only actor of the shop. */
import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { items: [] as string[] },
  methods: { add: ({ state }, item: string) => state.items.push(item) },
});
