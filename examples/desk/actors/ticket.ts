/** A ticket of a support desk. */
import { defineDurableActor } from 'quorate/services';

export const wordsOf = (text: string) =>
  text
    .normalize('NFKC')
    .toLowerCase()
    .match(/[\p{L}\p{M}\p{N}]+/gu) ?? [];

export default defineDurableActor({
  state: { owner: '', title: '', isOpen: true, createdMs: 0, words: [] as string[] },
  indexes: {
    byOwner: ['owner', 'isOpen', 'createdMs'],
    byWord: ['owner', 'words', 'createdMs'],
  },
  methods: {
    create({ state, nowMs }, owner: string, title: string) {
      Object.assign(state, { owner, title, createdMs: nowMs, words: wordsOf(title) });
    },
    close({ state }) {
      state.isOpen = false;
    },
  },
});
