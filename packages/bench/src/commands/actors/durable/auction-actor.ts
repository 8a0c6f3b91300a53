/** An auction as a durable actor. */
import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  version: 1,
  state: { price: 0, bidder: '', isOpen: false },
  timers: {
    close({ state }) {
      state.isOpen = false;
    },
  },
  methods: {
    open({ state, setTimer }, closesAtMs: number) {
      state.isOpen = true;
      setTimer('close', closesAtMs);
    },
    bid({ state }, bidder: string, raise: number) {
      if (!state.isOpen) throw new Error('the auction is closed');
      state.bidder = bidder;
      state.price += raise;
      return state.price;
    },
  },
});
