/** A chat room for the tests of `quorate/http`. */
import { defineRejection } from '@quorate/core';
import { collection, defineDurableActor } from '@quorate/services';

export const Banned = defineRejection('BANNED');
const Unlisted = defineRejection('UNLISTED');

export default defineDurableActor({
  state: {
    last: 0,
    banned: /** @type {string[]} */ ([]),
    kept: /** @type {unknown} */ (null),
  },
  collections: {
    lines: /** @type {import('@quorate/services').CollectionType<number, string>} */ (collection()),
    notes: /** @type {import('@quorate/services').CollectionType<number, string>} */ (collection()),
  },
  methods: {
    post({ state, collections: { lines } }, /** @type {string} */ author, /** @type {string} */ text) {
      if (state.banned.includes(author)) throw new Banned('You are banned.', { author });
      lines.set(++state.last, `${author}: ${text}`);
      return state.last;
    },
    ban({ state }, /** @type {string[]} */ users) {
      state.banned = users;
    },
    keep({ state }, /** @type {unknown} */ value) {
      state.kept = value;
      return value;
    },
    fail(_, /** @type {string} */ how) {
      if (how === 'unlisted') throw new Unlisted('a secret');
      throw Object.assign(new Error('a secret'), { code: how });
    },
    wipe: ({ remove }) => remove(),
  },
});
