/** The timer of the cart, in virtual time. */
import { DurableActors } from 'quorate/services';
import { simulateCluster } from 'quorate/simulation';
import { expect, test } from 'vitest';
import cart from './cart.ts';

const seeds = Array.from({ length: 30 }, (_, at) => at + 1);

test.each(seeds)('a cart is removed after a day, with the seed %i', async (seed) => {
  await simulateCluster({ seed, faults: false, stateMachines: { cart } }, async (cluster) => {
    const carts = await DurableActors.open(cluster, 'cart', cart);
    await carts.at('ada').add('tea');

    await cluster.skip(23 * 3_600_000);
    expect(await carts.get('ada')).toEqual({ items: ['tea'] });
    await cluster.skip(3_600_000);
    expect(await carts.get('ada')).toBeUndefined();
  });
});
