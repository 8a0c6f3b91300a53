import { defineRejection } from 'quorate';
import { defineDurableActor } from 'quorate/services';

export const NoAccount = defineRejection('NO_ACCOUNT');
export const Overdrawn = defineRejection('OVERDRAWN');

export default defineDurableActor({
  state: { isOpen: false, cents: 0 },
  methods: {
    open({ state }) {
      state.isOpen = true;
    },
    add({ state }, cents: number) {
      if (!state.isOpen) throw new NoAccount('There is no such account.');
      if (state.cents + cents < 0) throw new Overdrawn('That is too much.');
      state.cents += cents;
      return state.cents;
    },
  },
  transactions: {
    transfer([from, to], cents: number) {
      this.add(to, cents);
      return this.add(from, -cents);
    },
    total: (all) => all.reduce((sum, { state }) => sum + state.cents, 0),
  },
});
