/** A history that keeps its events for 30 days. */
import { collection, defineDurableActor } from 'quorate/services';

const dayMs = 86_400_000;

export default defineDurableActor({
  state: { serial: 0 },
  collections: { events: collection<[atMs: number, serial: number], string>() },
  methods: {
    record({ state, collections: { events }, nowMs, setTimer }, texts: string[]) {
      if (events.size === 0) setTimer('expire', nowMs + dayMs);
      for (const text of texts) events.set([nowMs, ++state.serial], text);
    },
  },
  timers: {
    expire({ collections: { events }, nowMs, setTimer }) {
      const hasMore = events.prune({ before: [nowMs - 30 * dayMs] });
      if (events.size > 0) setTimer('expire', hasMore ? nowMs : nowMs + dayMs);
    },
  },
});
