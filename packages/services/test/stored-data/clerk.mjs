/** An actor that keeps every reply to its jobs. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { replies: /** @type {unknown[]} */ ([]) },
  tasks: { release: new URL('./release-task.mjs', import.meta.url) },
  methods: {
    order({ enqueue }, context, options) {
      enqueue('release', 'return', { ...Object(options), reply: 'done', context });
    },
  },
  replies: { done: ({ state }, reply) => void state.replies.push(reply) },
});
