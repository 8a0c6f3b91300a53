/** Its list shows the order of its calls. Its timer has to pass each token once, and a journal has to get them in that order. */
import { DurableActors, defineDurableActor } from '@quorate/services';

/** Instances of 0.8.0 run this too. Their commits leave its actors stale. */
export const hasQueries = 'query' in DurableActors.prototype;

export default defineDurableActor({
  state: { tokens: [], waiting: [], passed: [], generation: '', length: 0 },
  ...(hasQueries && { indexes: { byLength: ['generation', 'length'] } }),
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
