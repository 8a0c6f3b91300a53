import { defineDurableActor } from 'quorate/services';
import type invoice from './invoice.ts';

export default defineDurableActor({
  state: { isPlaced: false },
  methods: {
    place({ id, state, send }, cents: number) {
      state.isPlaced = true;
      send<typeof invoice>('invoice', id).issue(cents);
    },
  },
});
