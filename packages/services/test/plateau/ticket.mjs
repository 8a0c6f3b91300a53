/** A ticket that lives for two rounds. A call that is repeated, or arrives late from a killed process, changes nothing. */
import { defineDurableActor } from '@quorate/services';
import { withTable } from './views.mjs';

export default defineDurableActor({
  state: { round: 0, isOpen: true, rank: 0, tags: [] },
  indexes: { byRound: ['round', 'isOpen', 'rank'], byTag: ['tags'] },
  ...withTable({
    round: 'integer',
    isOpen: { type: 'boolean', as: 'is_open' },
    rank: 'integer',
    tags: 'jsonb',
  }),
  methods: {
    open({ state }, round, rank) {
      Object.assign(state, { round, rank, tags: ['all', `round ${round}`] });
    },
    close({ state }) {
      state.isOpen = false;
    },
    remove: ({ remove }) => remove(),
  },
});
