/** A durable actor without `version`. It fails to load in the command, which has to work without it. */
import { collection, defineDurableActor } from '@quorate/services';

if (process.env['WITHOUT_APP']) throw new Error("the command has loaded the app's code");

export default defineDurableActor({
  state: { sum: 0 },
  collections: { paid: collection() },
  timers: { close: ({ remove }) => remove() },
  methods: {
    closeAt: ({ setTimer }, atMs) => setTimer('close', atMs),
    pay({ collections, send }, id, amount) {
      collections.paid.set([id, amount], { note: '<b>paid</b>\u001b[2J' });
      Object(send('till', id)).add(amount);
    },
    add({ state }, amount) {
      if (amount < 0) throw new Error('<b>negative</b>\u001b[2J');
      state.sum += amount;
    },
  },
});
