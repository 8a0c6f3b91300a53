/** The actor of the audit. Its list shows the order of its calls, and its timer has to pass each token once. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { tokens: [], waiting: [], passed: [] },
  timers: { pass: ({ state }) => void state.passed.push(...state.waiting.splice(0)) },
  methods: {
    add({ state, nowMs, setTimer }, token) {
      if (state.waiting.push(token) === 1) setTimer('pass', nowMs + 300);
      return state.tokens.push(token);
    },
    look: ({ state }) => state,
  },
});
