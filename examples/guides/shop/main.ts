/** One instance of a shop on PostgreSQL. In this folder, run `quorate build` and `node main.ts 8081`, with `DATABASE_URL` set. */
import { createServer } from 'node:http';
import { embed } from 'quorate/embed';
import cart from './actors/cart.ts';

const { DATABASE_URL } = process.env;
const quorate = embed({
  actors: { cart },
  storage: { postgres: DATABASE_URL },
});
const { cluster, actors } = await quorate.open();
cluster.on('node-failed', ({ message }) => {
  console.error(message);
  process.exit(1);
});

const server = createServer(async (request, response) => {
  const [, id, item] = request.url?.split('/') ?? [];
  if (request.method !== 'POST' || !id || !item) return response.writeHead(404).end();
  try {
    return response.end(`items: ${await actors.cart.at(id).add(item)}\n`);
  } catch (error) {
    return response.writeHead(500).end(`${error}\n`);
  }
});
server.listen(Number(process.argv[2]), '127.0.0.1', () => console.log('listening'));

process.once('SIGTERM', () => server.close(() => quorate.close()));
