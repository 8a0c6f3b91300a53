/** A photo store with a web page: `node examples/dist/photos/main.js ./data`, and a port if 8080 is taken. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { Cluster } from 'quorate';
import { Files, Jobs, Kv } from 'quorate/services';
import { Album } from './album.ts';
import { albumServer } from './server.ts';

const [, , directory = './data', port = '8080'] = process.argv;

await using cluster = await Cluster.start({ nodes: 4, storage: { directory } });
await using kv = await Kv.open(cluster);
await using files = await Files.open(cluster);
await using jobs = await Jobs.open(cluster);
cluster.on('warning', ({ message }) => console.warn(message));

const server = albumServer(new Album(kv, files, jobs), cluster).listen(Number(port), '127.0.0.1');
await once(server, 'listening');
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);

// `await using` stops everything at the end of the module, so the module waits.
await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
server.close().closeAllConnections();
