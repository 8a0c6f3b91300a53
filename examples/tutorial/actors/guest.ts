/** The actor of docs/start/tutorial.md. */
import { defineDurableActor, taskUrl } from 'quorate/services';

export default defineDurableActor({
  state: { visits: 0 },
  tasks: { thank: taskUrl('./thank.js', import.meta.url) },
  timers: { leave: ({ id, enqueue }) => enqueue('thank', id) },
  methods: {
    visit({ id, state, nowMs, setTimer }) {
      state.visits += 1;
      setTimer('leave', nowMs + 5_000);
      return `Hello ${id}, this is visit ${state.visits}`;
    },
  },
});
