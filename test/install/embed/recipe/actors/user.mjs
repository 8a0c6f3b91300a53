import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { greeting: '', reminders: 0 },
  tasks: { greet: new URL('./greet.mjs', import.meta.url) },
  methods: {
    signUp: ({ id, enqueue }) => enqueue('greet', id, { reply: 'greeted' }),
    remindIn: ({ nowMs, setTimer }, delayMs) => setTimer('remind', nowMs + delayMs),
  },
  timers: {
    remind({ id, state, enqueue }) {
      state.reminders += 1;
      enqueue('greet', `${id} again`, { reply: 'greeted' });
    },
  },
  replies: {
    greeted({ state }, reply) {
      state.greeting = reply.ok ? reply.value : reply.error.message;
    },
  },
});
