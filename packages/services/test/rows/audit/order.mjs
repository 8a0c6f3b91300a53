/** A saga that reserves, charges and ships, and undoes its steps if one fails. Its caller says which one will. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { fate: '', steps: [] },
  tasks: { ship: new URL('./ship.mjs', import.meta.url) },
  methods: {
    place({ id, state, send }, fate) {
      state.fate = fate;
      state.steps.push('placed');
      send('journal', 'stock', { reply: 'reserved' }).book(id, 'reserve', fate === 'sold out');
    },
  },
  replies: {
    reserved({ id, state, send }, { ok }) {
      state.steps.push(ok ? 'reserved' : 'sold out');
      if (ok) send('journal', 'till', { reply: 'charged' }).book(id, 'charge', state.fate === 'declined');
    },
    charged({ id, state, send, enqueue }, { ok }) {
      state.steps.push(ok ? 'charged' : 'declined');
      if (ok) enqueue('ship', { id, fate: state.fate }, { reply: 'shipped' });
      else send('journal', 'stock').book(id, 'release');
    },
    shipped({ id, state, send }, { ok, error }) {
      state.steps.push(ok ? 'shipped' : error.message.replace(/.*(?=undeliverable)/, ''));
      if (ok) return;
      send('journal', 'stock').book(id, 'release');
      send('journal', 'till').book(id, 'refund');
    },
  },
});
