/** An actor that passes the context of a trace on to its task. */
import { defineDurableActor } from 'quorate/services';

export const shipUrl = new URL('./traced-ship.js', import.meta.url);

export default defineDurableActor({
  state: { address: '' },
  tasks: { ship: shipUrl },
  methods: {
    place({ state, enqueue }, address: string, carrier: Record<string, string>) {
      state.address = address;
      enqueue('ship', { address, carrier });
    },
  },
});
