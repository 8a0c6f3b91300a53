/** The shopping cart of the README, whose start `cost` counts. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { items: [] as string[] },
  timers: { abandon: ({ remove }) => remove() },
  methods: {
    add({ state, nowMs, setTimer }, item: string) {
      setTimer('abandon', nowMs + 86_400_000);
      return state.items.push(item);
    },
  },
});
