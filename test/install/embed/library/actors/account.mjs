import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { owed: 0 },
  table: { owed: 'integer' },
  methods: { charge: ({ state }, cents) => (state.owed += cents) },
  transactions: {
    takeOver([payer, debtor], cents) {
      this.charge(debtor, -cents);
      return this.charge(payer, cents);
    },
  },
});
