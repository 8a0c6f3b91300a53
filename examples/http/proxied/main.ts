/** An instance for the test behind nginx. It takes a shared directory or the URL of PostgreSQL, and a port. */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { Cluster } from 'quorate';
import { expose } from 'quorate/http';
import { DurableActors } from 'quorate/services';
import { z } from 'zod';
import tape from './tape.ts';

const [, , place = '', port] = process.argv;
const { STREAM_MS: streamMs = '60000' } = process.env;

const cluster = await Cluster.start({
  stateMachines: { tape: new URL('./tape.js', import.meta.url) },
  ...(place.startsWith('postgres:')
    ? { storage: { postgres: { url: place, actors: 'rows' } } }
    : { nodes: 1, storage: { directory: place, shared: true } }),
});
const tapes = await DurableActors.open(cluster, 'tape', tape);

export const api = expose(
  { actors: { tape: tapes } },
  {
    path: '/api',
    identify: () => ({ id: 'ada' }),
    streamMs: Number(streamMs),
    actors: { tape: { allow: () => true, methods: { add: z.string() }, view: ({ state }) => state.marks } },
  },
);

/** Drops the connection instead of confirming a call, which has committed by then. */
function loseSuccess(response: ServerResponse): void {
  const { writeHead } = response;
  response.writeHead = (...args: unknown[]) =>
    args[0] === 200 ? response.destroy() : Reflect.apply(writeHead, response, args);
}

const server = createServer((request, response) => {
  if (request.headers['x-lose-answer'] !== undefined) loseSuccess(response);
  void api.listener(request, response);
}).listen(Number(port), '127.0.0.1');
await once(server, 'listening');
console.log(`http://127.0.0.1:${port}`);

await once(process, 'SIGTERM');
server.close();
await tapes.close();
await cluster.stop();
