/** Its list shows the order of its calls. Its timer has to pass each token once, and a journal has to get them in that order. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { tokens: [], waiting: [], passed: [], generation: '', length: 0 },
  indexes: { byLength: ['generation', 'length'] },
  timers: { pass: ({ state }) => void state.passed.push(...state.waiting.splice(0)) },
  methods: {
    add({ id, state, nowMs, setTimer, send }, token) {
      if (state.waiting.push(token) === 1) setTimer('pass', nowMs + 300);
      if (id.endsWith('/0')) send('journal', 'relay').forward('tokens', id, token);
      else send('journal', 'tokens').hear(id, token);
      [state.generation] = id.split('/');
      state.length = state.tokens.push(token);
      return state.length;
    },
    look: ({ state }) => state,
  },
});
