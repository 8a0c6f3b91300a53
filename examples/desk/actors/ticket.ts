/** A ticket of a support desk. */
import { defineRejection } from 'quorate';
import { defineDurableActor } from 'quorate/services';

export const Refused = defineRejection('REFUSED');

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
  table: {
    owner: 'text',
    isOpen: { type: 'boolean', as: 'is_open' },
    createdMs: { type: 'timestamptz', as: 'created_at' },
  },
  methods: {
    create({ state, nowMs }, owner: string, title: string) {
      if (state.owner !== '') throw new Refused('This ticket exists.');
      Object.assign(state, { owner, title, createdMs: nowMs, words: wordsOf(title) });
    },
    close({ state }, user: string) {
      if (state.owner !== user) throw new Refused('This is not your ticket.');
      state.isOpen = false;
    },
  },
});
