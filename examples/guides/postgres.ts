/** One instance of a shop on PostgreSQL: `node examples/dist/guides/postgres.js 8081`, with `DATABASE_URL` set. */
import { createServer } from 'node:http';
import { Cluster } from 'quorate';
import { DurableActors } from 'quorate/services';
import cart from '../cart/cart.ts';

const { DATABASE_URL } = process.env;
const cluster = await Cluster.start({
  stateMachines: { cart: new URL('../cart/cart.js', import.meta.url) },
  storage: { postgres: DATABASE_URL },
});
cluster.on('node-failed', ({ message }) => {
  console.error(message);
  process.exit(1);
});
const carts = await DurableActors.open(cluster, 'cart', cart);

const server = createServer(async (request, response) => {
  const [, id, item] = request.url?.split('/') ?? [];
  if (request.method !== 'POST' || !id || !item) return response.writeHead(404).end();
  try {
    return response.end(`items: ${await carts.at(id).add(item)}\n`);
  } catch (error) {
    return response.writeHead(500).end(`${error}\n`);
  }
});
server.listen(Number(process.argv[2]), '127.0.0.1', () => console.log('listening'));

process.once('SIGTERM', () => server.close(() => cluster.stop()));
