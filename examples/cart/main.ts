/** A durable actor without a build step: `node examples/dist/cart/main.js ./data`, twice. */
import { Cluster } from 'quorate';
import { DurableActors } from 'quorate/services';
import cart from './cart.ts';

const cluster = await Cluster.start({
  nodes: 3, // each runs in its own thread
  stateMachines: { cart: new URL('./cart.ts', import.meta.url) },
  storage: { directory: process.argv[2] ?? './cart-data' },
});
const carts = await DurableActors.open(cluster, 'cart', cart);
console.log('items:', await carts.at('ada').add('tea'));
await cluster.stop();
