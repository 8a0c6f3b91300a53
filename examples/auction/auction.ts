/** One auction as a durable actor. Its timer runs before any later call, so a late bid always finds it closed. */
import { defineRejection } from 'quorate';
import { defineDurableActor, taskUrl } from 'quorate/services';

export const BidRejected = defineRejection('BID_REJECTED');

export default defineDurableActor({
  state: { title: '', price: 0, bidder: '', closesAtMs: 0, isOpen: false },
  tasks: { mail: taskUrl('./send-mail.js', import.meta.url) },
  timers: {
    close({ id, state, enqueue }) {
      state.isOpen = false;
      if (state.bidder !== '') enqueue('mail', { id, to: state.bidder, price: state.price });
    },
  },
  methods: {
    open({ state, nowMs, setTimer }, title: string, durationMs: number) {
      if (state.closesAtMs > 0) return; // A repeated request changes nothing.
      state.title = title;
      state.isOpen = true;
      state.closesAtMs = nowMs + durationMs;
      setTimer('close', state.closesAtMs);
    },
    bid({ state }, bidder: string, amount: number) {
      if (!state.isOpen) throw new BidRejected('This auction is not open.');
      if (!(amount > state.price)) throw new BidRejected(`Bid more than ${state.price}.`);
      state.bidder = bidder;
      state.price = amount;
    },
  },
});
