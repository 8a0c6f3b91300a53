/** The demo's durable actor. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { items: [] as string[], changedAt: new Date(0) },
  indexes: { byItem: ['items'], byTime: ['changedAt'] },
  timers: { expire: ({ remove }) => remove() },
  methods: {
    add({ state, setTimer, nowMs }, item: string) {
      state.items.push(item);
      state.changedAt = new Date(nowMs);
      setTimer('expire', nowMs + 86_400_000);
    },
  },
});
