/** The actor of the benchmarks. Each method returns the size of its note, which shows that the actor has existed. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { items: 0, note: '' },
  timers: { abandon: ({ remove }) => remove() },
  methods: {
    note({ state }, bytes) {
      state.note = 'x'.repeat(bytes);
    },
    add({ state, setTimer }, abandonAtMs) {
      state.items += 1;
      if (abandonAtMs) setTimer('abandon', abandonAtMs);
      return state.note.length;
    },
  },
});
