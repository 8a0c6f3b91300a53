/** A durable actor without `version`, whose format follows the releases of Quorate. */
import { defineDurableActor } from 'quorate/services';

export default defineDurableActor({
  state: { count: 0 },
  tasks: { ship: new URL('./ship.mjs', import.meta.url) },
  methods: {
    place: ({ state }) => ++state.count,
    /** The error of a validator becomes a rejection. The oldest releases lack `defineRejection`. */
    decline({ state }) {
      throw Object.assign(new Error(`declined at ${state.count}`), { issues: [{ message: 'declined' }] });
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
