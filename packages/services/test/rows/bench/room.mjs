/** The actor of the steady load. Each call leaves a dead state, key, entry, message and wake behind. */
import { collection, defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { posted: 0, heard: 0 },
  collections: { lines: collection() },
  idempotencyTtlMs: 20_000,
  timers: { doze: () => undefined },
  methods: {
    post({ state, collections: { lines }, nowMs, setTimer, send }, neighbor) {
      lines.set(++state.posted, 'x'.repeat(100));
      lines.prune({ keep: 3 });
      setTimer('doze', nowMs + 60_000);
      send('account', neighbor).hear();
    },
    hear: ({ state }) => void state.heard++,
  },
});
