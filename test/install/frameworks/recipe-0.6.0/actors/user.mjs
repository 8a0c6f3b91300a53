import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { greeting: '' },
  tasks: { greet: new URL('./greet.mjs', import.meta.url) },
  methods: { signUp: ({ id, enqueue }) => enqueue('greet', id, { reply: 'greeted' }) },
  replies: {
    greeted({ state }, reply) {
      state.greeting = reply.ok ? reply.value : reply.error.message;
    },
  },
});
