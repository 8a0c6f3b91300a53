/** Waits until an order of the saga example has ended. */
import type { DurableActors } from 'quorate/services';

export async function outcomeOf(orders: DurableActors<{ status: string }>, id: string): Promise<string> {
  for await (const state of orders.watch(id, { timeoutMs: 30_000 })) {
    if (state === undefined) throw new Error(`There is no order ${id}.`);
    if (state.status !== 'pending') return state.status;
  }
  throw new Error('The watch was closed.');
}
