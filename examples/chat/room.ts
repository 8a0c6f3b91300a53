/** A chat room as a durable actor. Its latest lines are in a collection, so a post does not have to decode them. */
import { collection, defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { last: 0 },
  collections: {
    lines: collection<number, { author: string; text: string }>(),
  },
  methods: {
    post({ state, collections: { lines } }, author: string, text: string) {
      lines.set(++state.last, { author, text });
      lines.prune({ keep: 1_000 });
    },
  },
});
