/** A chat room from which a moderator can ban users. */
import { defineRejection } from 'quorate';
import { collection, defineDurableActor } from 'quorate/services';

export const Banned = defineRejection('BANNED');

export default defineDurableActor({
  state: { last: 0, banned: [] as string[] },
  collections: { lines: collection<number, { author: string; text: string }>() },
  methods: {
    post({ state, collections: { lines } }, author: string, text: string) {
      if (state.banned.includes(author)) throw new Banned('You are banned from this room.');
      lines.set(++state.last, { author, text });
      return state.last;
    },
    ban({ state }, user: string) {
      state.banned.push(user);
    },
  },
});
