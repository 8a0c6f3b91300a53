/** Serves the API of the guide: `npx --no quorate build && npx tsx main.ts`. `PORT` replaces 8080. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { api } from './api.ts';
import { quorate } from './quorate.ts';

const { PORT: port = 8080 } = process.env;

await quorate.open();
const server = createServer(api.listener).listen(Number(port), '127.0.0.1');

await once(server, 'listening');
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);

await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
server.close();
await quorate.close();
