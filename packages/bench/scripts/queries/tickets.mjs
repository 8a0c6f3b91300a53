/** The actors that are measured. They have an index if the URL of this module ends in `?indexed`. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { owner: '', isOpen: true, rank: 0, note: '' },
  ...(import.meta.url.endsWith('?indexed') && { indexes: { byOwner: ['owner', 'isOpen', 'rank'] } }),
  methods: { set: ({ state }, fields) => void Object.assign(state, fields) },
});
