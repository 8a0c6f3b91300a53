import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { owner: '', rank: 0, note: '' },
  indexes: { byOwner: ['owner', 'rank'], byRank: ['rank'] },
  methods: {
    set({ state }, /** @type {{ owner?: string, rank?: number, note?: string }} */ fields) {
      Object.assign(state, fields);
    },
  },
});
