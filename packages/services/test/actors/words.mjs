/** Counts words in dictionaries: one that a new actor has, and those that a handler creates. */
import { defineDurableActor } from '@quorate/services';

export const words = {
  state: { all: Object.create(null), byUser: new Map() },
  methods: {
    count({ state }, user, word) {
      if (!state.byUser.has(user)) state.byUser.set(user, Object.create(null));
      const dictionaries = [state.all, state.byUser.get(user)];
      for (const counts of dictionaries) counts[word] = word in counts ? 'again' : 'once';
      return dictionaries.map((counts) => counts[word]);
    },
  },
};

export default defineDurableActor(words);
