/** A note on the board of the README. It removes itself after a day. */
import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { text: '', atMs: 0 },
  indexes: { byTime: ['atMs'] },
  timers: { expire: ({ remove }) => remove() },
  methods: {
    post({ state, nowMs, setTimer }, text: string) {
      Object.assign(state, { text, atMs: nowMs });
      setTimer('expire', nowMs + 86_400_000); // survives restarts, like the state
    },
  },
});
