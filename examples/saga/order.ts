/**
 * An order as a saga: it reserves stock, takes the payment and ships. If a step fails, it undoes the earlier ones.
 * Each message and each reply takes effect exactly once, so no step has to detect duplicates.
 */
import { defineDurableActor, type Reply, taskUrl } from 'quorate/services';
import type payment from './payment.ts';
import type ship from './ship.ts';
import type stock from './stock.ts';

export interface Purchase {
  readonly customer: string;
  readonly item: string;
  readonly count: number;
  readonly address: string;
}

type Status = 'new' | 'pending' | 'shipped' | 'sold out' | 'declined' | 'undeliverable';

export default defineDurableActor({
  state: { status: 'new' as Status, customer: '', item: '', count: 0, address: '', total: 0 },
  tasks: { ship: taskUrl<typeof ship>('./ship.ts', import.meta.url) },
  methods: {
    place({ state, send }, { customer, item, count, address }: Purchase) {
      if (state.status !== 'new') return; // A caller that got no answer can repeat the call.
      if (!Number.isInteger(count) || count < 1) throw new Error('The count must be a positive integer.');
      if (!customer) throw new Error('The customer is missing.');
      Object.assign(state, { status: 'pending', customer, item, count, address });
      send<typeof stock>('stock', item, { reply: 'reserved' }).reserve(count);
    },
  },
  replies: {
    reserved({ state, send }, reply: Reply<number>) {
      if (reply.ok) {
        state.total = reply.value;
        send<typeof payment>('payment', state.customer, { reply: 'charged' }).charge(state.total);
      } else {
        state.status = 'sold out';
      }
    },
    charged({ id, state, send, enqueue }, reply) {
      if (reply.ok) {
        enqueue('ship', { id, address: state.address }, { reply: 'shipped' });
      } else {
        state.status = 'declined';
        send<typeof stock>('stock', state.item).release(state.count);
      }
    },
    shipped({ state, send }, reply) {
      state.status = reply.ok ? 'shipped' : 'undeliverable';
      if (reply.ok) return;
      // A compensation must not be given up. Without `reply`, a message is retried until it succeeds.
      send<typeof payment>('payment', state.customer).credit(state.total);
      send<typeof stock>('stock', state.item).release(state.count);
    },
  },
});
