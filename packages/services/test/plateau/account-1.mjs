/** The first release of the audited actor. It is listed as `payers` and as `payees`. */
import { collection, defineDurableActor } from '@quorate/services';
import { withTable } from './views.mjs';

/** @param addEuro changes the balance, whose unit depends on the release */
export const accountWith = (addEuro) => ({
  collections: { payments: collection(), invoices: collection() },
  methods: {
    pay({ id, state, collections, send }, payment) {
      addEuro(state);
      collections.payments.set(payment, true);
      send('payees', id).receive(payment);
    },
    receive({ state, collections }, payment) {
      addEuro(state);
      collections.payments.set(payment, true);
    },
    /** The inbox calls this. A repetition would leave more bills than invoices. */
    bill({ state, collections }, invoice) {
      state.bills++;
      collections.invoices.set(invoice, true);
    },
    /** A handler counts as slow from 50 ms. */
    ponder() {
      for (const endMs = performance.now() + 80; performance.now() < endMs; );
    },
  },
  transactions: {
    /** Half of it would leave a euro without its payment, or the reverse. */
    payFor([{ state }, { id, collections, send }], payment) {
      addEuro(state);
      collections.payments.set(payment, true);
      send('payees', id).receive(payment);
    },
  },
});

export default defineDurableActor({
  ...accountWith((state) => state.euros++),
  state: { euros: 0, bills: 0 },
  ...withTable({ euros: 'integer', bills: 'integer' }),
});
