/** A contact whom a part of the name finds. */
import { defineDurableActor } from 'quorate/services';
import { wordsOf } from './ticket.ts';

const prefixesOf = (word: string) => [...word].map((_, at, letters) => letters.slice(0, at + 1).join(''));

export default defineDurableActor({
  state: { owner: '', name: '', prefixes: [] as string[] },
  indexes: { byPrefix: ['owner', 'prefixes', 'name'] },
  methods: {
    save({ state }, owner: string, name: string) {
      Object.assign(state, { owner, name, prefixes: wordsOf(name).flatMap(prefixesOf) });
    },
  },
});
