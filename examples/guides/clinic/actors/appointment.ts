import { defineRejection } from 'quorate';
import { defineDurableActor } from 'quorate/services';

export const Cancelled = defineRejection('CANCELLED');

export default defineDurableActor({
  state: { clinic: '', cents: 0, status: 'booked', invoice: 0, notes: '' },
  table: { clinic: 'text', cents: 'integer', status: 'text' },
  methods: {
    book({ state }, clinic: string, cents: number) {
      Object.assign(state, { clinic, cents });
    },
    invoiced({ state }, number: number) {
      if (state.status === 'cancelled') throw new Cancelled('The appointment was cancelled.');
      Object.assign(state, { status: 'invoiced', invoice: number });
    },
    mark({ state }, status: 'paid' | 'cancelled') {
      state.status = status;
    },
  },
});
