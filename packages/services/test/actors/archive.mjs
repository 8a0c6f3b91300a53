/** A durable actor with a collection, for real nodes. The stored data depends on it. */
import { collection, defineDurableActor } from '@quorate/services';

export const code = {
  state: { last: 0 },
  collections: { notes: collection() },
  timers: { ring: () => undefined },
  methods: {
    note({ state, collections }, note) {
      collections.notes.set(++state.last, note);
      return state.last;
    },
    setTimer: ({ setTimer }, atMs) => setTimer('ring', atMs),
    sendStuck: ({ send }) => send('archive', 'stuck').missing(),
    remove: ({ remove }) => remove(),
  },
};

export default defineDurableActor(code);
