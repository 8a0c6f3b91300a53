import { defineRejection } from 'quorate';
import { collection, defineDurableActor } from 'quorate/services';

export const Taken = defineRejection<{ seat: string }>('TAKEN');
export const Released = defineRejection('RELEASED');

export default defineDurableActor({
  state: { order: '' },
  collections: { released: collection<string, true>() },
  methods: {},
  transactions: {
    reserve(seats, order: string) {
      for (const { id, state, collections } of seats) {
        if (collections.released.has(order)) throw new Released('This order was given up.');
        if (state.order !== '' && state.order !== order) throw new Taken('It is taken.', { seat: id });
        state.order = order;
      }
    },
    release(seats, order: string) {
      for (const { state, collections } of seats) {
        collections.released.set(order, true);
        if (state.order === order) state.order = '';
      }
    },
  },
});
