/** A chat with history: `node examples/dist/chat/main.js ./chat-data`, and a port if 8080 is taken. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { build } from 'esbuild';
import { Cluster } from 'quorate';
import { expose, withArgs } from 'quorate/http';
import { DurableActors } from 'quorate/services';
import { z } from 'zod';
import room from './room.ts';

const [, , directory = './chat-data', port = '8080'] = process.argv;

await using cluster = await Cluster.start({
  stateMachines: { room: new URL('./room.js', import.meta.url) },
  storage: { directory },
});
await using rooms = await DurableActors.open(cluster, 'room', room);

const Line = z.object({
  author: z.string().trim().min(1).max(60),
  text: z.string().trim().min(1).max(1_000),
});

const api = expose(
  { actors: { room: rooms } },
  {
    path: '/api',
    // The chat has no accounts. Each page makes up a random id, and anyone can write under any name.
    identify({ headers }: Request) {
      const id = headers.get('x-visitor');
      return id ? { id } : undefined;
    },
    actors: {
      room: {
        allow: ({ id }) => ['lobby', 'tea', 'help'].includes(id),
        methods: { post: withArgs(Line, ({ author, text }) => [author, text]) },
        read: { lines: { reverse: true, limit: 50 } },
        view: ({ collections }) => collections.lines.entries,
      },
    },
  },
);

const page = await readFile(new URL('./page.html', import.meta.url));
const client = await build({
  stdin: { contents: "export * from 'quorate/browser';", resolveDir: import.meta.dirname },
  bundle: true,
  format: 'esm',
  write: false,
});

const server = createServer((request, response) => {
  const [path] = (request.url ?? '').split('?');
  if (path === '/') response.setHeader('content-type', 'text/html; charset=utf-8').end(page);
  else if (path === '/client.js')
    response.setHeader('content-type', 'text/javascript').end(client.outputFiles[0]?.text);
  else void api.listener(request, response);
}).listen(Number(port), '127.0.0.1');
await once(server, 'listening');
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);

// `await using` stops the cluster at the end of the module, so the module waits.
await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
server.close().closeAllConnections();
