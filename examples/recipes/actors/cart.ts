/** A cart whose methods share the code that postpones its removal. */
import { defineDurableActor, type HandlerContext } from 'quorate/services';

const state = { items: [] as string[] };

function setItems(cart: HandlerContext<{ state: typeof state; timers: 'abandon' }>, items: string[]): void {
  cart.state.items = items;
  cart.setTimer('abandon', cart.nowMs + 86_400_000);
}

export default defineDurableActor({
  state,
  timers: { abandon: ({ remove }) => remove() },
  methods: {
    add: (cart, item: string) => setItems(cart, [...cart.state.items, item]),
    undo: (cart) => setItems(cart, cart.state.items.slice(0, -1)),
  },
});
