/** Serves the API of the guide: `node examples/dist/http/main.js ./http-data`, and a port if 8080 is taken. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { api } from './api.ts';
import { cluster } from './quorate.ts';

const port = Number(process.argv[3] ?? 8080);

const server = createServer(api.listener).listen(port, '127.0.0.1');

await once(server, 'listening');
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);

await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
server.close().closeAllConnections();
await cluster.stop();
