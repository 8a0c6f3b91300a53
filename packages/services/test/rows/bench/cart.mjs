/** The actor of the benchmarks. `add` returns the size of its note, which shows that the actor has existed. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { items: 0, note: '', rung: 0 },
  timers: { remind: ({ state }) => void state.rung++ },
  methods: {
    note({ state }, bytes) {
      state.note = 'x'.repeat(bytes);
    },
    add({ state, setTimer }, remindAtMs) {
      state.items += 1;
      if (remindAtMs) setTimer('remind', remindAtMs);
      return state.note.length;
    },
  },
});
