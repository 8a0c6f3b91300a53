/** A chat room with a bounded history. Its keys outlast every pause of a process, and expire well within a run. */
import { collection, defineDurableActor } from '@quorate/services';

export const keptLines = 200;

export default defineDurableActor({
  state: { last: 0 },
  collections: { lines: collection() },
  idempotencyTtlMs: 60_000,
  methods: {
    post({ state, collections: { lines } }, text) {
      lines.set(++state.last, text);
      lines.prune({ keep: keptLines });
      return state.last;
    },
    count: ({ collections: { lines } }) => lines.size,
  },
  transactions: {
    /** The second room counts the lines. Any further room is only read, and stays absent. */
    postCounted([room, counter], text) {
      counter.state.last += 1;
      return [this.post(room, text), counter.state.last];
    },
  },
});
