/** An actor that lists ranges of a collection in both directions. */
import { collection, defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: {},
  collections: { items: collection() },
  methods: {
    put({ collections }, keys) {
      for (const key of keys) collections.items.set(key, true);
    },
    keys: ({ collections: { items } }, range) =>
      [items.range(range), items.reverseRange(range)].map((entries) => Array.from(entries, ([key]) => key)),
  },
});
