/** One user who is online. The actor exists for as long as the user's page keeps calling it. */
import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { room: '' },
  indexes: { byRoom: ['room'] },
  idempotencyTtlMs: 120_000,
  timers: { leave: ({ remove }) => remove() },
  methods: {
    stay({ state, nowMs, setTimer }, room: string) {
      state.room = room;
      setTimer('leave', nowMs + 90_000);
    },
  },
});
