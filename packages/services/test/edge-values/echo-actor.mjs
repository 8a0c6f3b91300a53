/** Keeps a value, and passes it through a message, an error and a job. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { replies: {} },
  tasks: { echo: new URL('./echo-task.mjs', import.meta.url) },
  methods: {
    keep({ state }, value) {
      state.value = value;
      return value;
    },
    fail(_, value) {
      throw Object.assign(new Error('as asked'), { code: 'ASKED', details: { value } });
    },
    pass({ id, send, enqueue }, value) {
      send('echo', `to ${id}`, { reply: 'message', context: value }).keep(value);
      send('echo', `to ${id}`, { reply: 'error' }).fail(value);
      enqueue('echo', value, { reply: 'job' });
    },
  },
  replies: {
    message: ({ state }, { value, context }) => Object.assign(state.replies, { value, context }),
    error: ({ state }, { error }) => Object.assign(state.replies, { error: error.details.value }),
    job: ({ state }, { value }) => Object.assign(state.replies, { job: value }),
  },
});
