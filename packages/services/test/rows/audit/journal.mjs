/** Writes down each message that takes effect, with the actor from which it came. */
import { collection, defineDurableActor } from '@quorate/services';

function book({ state, collections }, from, what, isRefused = false) {
  collections.lines.set(++state.last, [from, what]);
  if (isRefused) throw new Error('refused');
}

export default defineDurableActor({
  state: { last: 0 },
  collections: { lines: collection() },
  methods: {
    book,
    /** Now and then it fails, so that later messages have to wait for a retry. */
    hear: (actor, from, what) => book(actor, from, what, Math.random() < 0.02),
    /** The actor is absent before and after each message, so no version of its row guards that. */
    forward({ send, remove }, to, from, what) {
      send('journal', to).hear(from, what);
      remove();
    },
  },
});
