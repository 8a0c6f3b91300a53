/** A durable actor without `version`, whose format follows the releases of Quorate. */
import { defineRejection } from 'quorate/core';
import { defineDurableActor } from 'quorate/services';

const Declined = defineRejection('DECLINED');

export default defineDurableActor({
  state: { count: 0 },
  tasks: { ship: new URL('./ship.mjs', import.meta.url) },
  methods: {
    place: ({ state }) => ++state.count,
    decline({ state }) {
      throw new Declined(`declined at ${state.count}`);
    },
    /** Places the order after a message to another group, its reply, and a job. */
    ship: ({ id, send }) => send('parcels', id, { reply: 'packed' }).place(),
  },
  replies: {
    packed: ({ enqueue }) => enqueue('ship', null, { reply: 'shipped' }),
    shipped({ state }, { ok }) {
      state.count += ok ? 1 : -1;
    },
  },
});
