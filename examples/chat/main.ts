/** A chat with history: `node examples/dist/chat/main.js ./chat-data`, and a port if 8080 is taken. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Cluster } from 'quorate';
import { hasCode, messageOf } from 'quorate/core';
import { DurableActors } from 'quorate/services';
import room from './room.ts';

const [, , directory = './chat-data', port = '8080'] = process.argv;
const page = await readFile(new URL('./page.html', import.meta.url));

await using cluster = await Cluster.start({
  stateMachines: { room: new URL('./room.js', import.meta.url) },
  storage: { directory },
});
await using rooms = await DurableActors.open(cluster, 'room', room, { timeoutMs: 60_000 });

/** A browser that reconnects names the last line that it has. A new visitor gets the latest 50. */
async function stream(id: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const closed = new AbortController();
  const { signal } = closed;
  response.once('close', () => closed.abort());
  const seen = Number(request.headers['last-event-id'] ?? ((await rooms.get(id))?.last ?? 0) - 50);
  const lines = rooms.entries(id, 'lines', { from: seen + 1, follow: true, signal });
  response.writeHead(200, { 'content-type': 'text/event-stream' }).write(`retry: 500\nid: ${seen}\n\n`);
  for await (const [number, line] of lines)
    if (!response.write(`id: ${number}\ndata: ${JSON.stringify(line)}\n\n`))
      await once(response, 'drain', { signal });
}

/** A post is a PUT request, which a browser does not send for the page of another site. */
async function route(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
  const { pathname, searchParams: query } = new URL(request.url ?? '/', 'http://localhost');
  const [id, postId, author, text] = ['room', 'id', 'author', 'text'].map((name) => query.get(name));
  if (pathname === '/') return response.setHeader('content-type', 'text/html; charset=utf-8').end(page);
  if (pathname !== '/lines' || !id) return response.writeHead(404).end('Not found.');
  if (request.method !== 'PUT') return stream(id, request, response);
  if (!postId || postId.length > 60 || !author || !text)
    return response.writeHead(400).end('A post needs an id, an author and a text.');
  await rooms.at(id, { idempotencyKey: postId }).post(author, text);
  return response.writeHead(204).end();
}

const server = createServer((request, response) => {
  route(request, response).catch((error) => {
    // A browser reconnects after a broken connection, but not after a status of 503.
    if (hasCode(error, 'ERR_OPTION_INVALID'))
      response.writeHead(400, { 'content-type': 'text/plain' }).end(messageOf(error));
    else if (hasCode(error, 'ERR_CONFLICT')) response.writeHead(409).end('Another post has this id.');
    else if (hasCode(error, 'ERR_DISK_FULL')) response.writeHead(507).end('The disk of the server is full.');
    else response.destroy();
  });
}).listen(Number(port), '127.0.0.1');
await once(server, 'listening');
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);

// `await using` stops the cluster at the end of the module, so the module waits.
await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
server.close().closeAllConnections();
