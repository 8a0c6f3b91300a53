/** An actor for the tests of idempotency keys. */
import { defineRejection } from '@quorate/core';
import { defineDurableActor } from '../../src/index.ts';

export const ttlMs = 60_000;
const TooFew = defineRejection('TOO_FEW');

/** @param onRun is called by each run of a method, whether or not it counts */
export function checkoutOf(onRun: (method: string) => void = () => undefined) {
  return defineDurableActor({
    state: { items: 0 },
    idempotencyTtlMs: ttlMs,
    tasks: { charge: new URL('./job-id.mjs', import.meta.url) },
    methods: {
      add({ state }, _details?: unknown) {
        onRun('add');
        return ++state.items;
      },
      take({ state }, items: number, note = '') {
        onRun('take');
        state.items -= items;
        if (state.items < 0) throw new TooFew('the cart has too few items', { note });
        return state.items;
      },
      echo: (_, value: unknown) => value,
      charge({ enqueue }) {
        onRun('charge');
        enqueue('charge', null);
      },
      cancel({ id, send, remove }) {
        send('right', id)['add']?.();
        remove();
      },
      checkout({ state, enqueue, remove }) {
        if (state.items === 0) throw new Error('the cart is empty');
        enqueue('charge', state.items);
        remove();
        return { paid: state.items };
      },
    },
  });
}
