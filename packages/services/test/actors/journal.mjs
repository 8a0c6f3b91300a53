/** A durable actor for real nodes, whose count and collection change together, and which waits for a timer and a job. */
import { collection, defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { count: 0 },
  collections: { lines: collection() },
  tasks: { report: new URL('./job-id.mjs', import.meta.url) },
  timers: { close() {} },
  methods: {
    append: ({ state, collections }, line) => collections.lines.set(++state.count, line),
    closeAt({ setTimer, enqueue }, atMs) {
      setTimer('close', atMs);
      enqueue('report', 'closed', { reply: 'reported', runAt: new Date(atMs) });
    },
  },
  replies: { reported() {} },
});
