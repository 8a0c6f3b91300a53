/**
 * An auction house with a live page: `node examples/dist/auction/main.js ./auction-data`, and a port if 8080 is taken.
 *
 * It runs three nodes in this process. With `NODES`, `QUORATE_HERE` and `QUORATE_SECRET` in the environment, it runs
 * one member of a networked cluster instead: see examples/README.md. With a URL such as `postgres://user@host/shop` in
 * place of the directory, it runs one of any number of instances on that database. With `SHARED=1`, other processes can
 * open the directory too, such as `quorate console --directory ./auction-data`.
 */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { Cluster } from 'quorate';
import { openHouse } from './house.ts';
import { auctionServer } from './server.ts';

const [, , place = './auction-data', port = '8080'] = process.argv;
const { NODES: addresses, QUORATE_HERE: here, QUORATE_SECRET: secret, SHARED } = process.env;
const members = addresses ? { nodes: JSON.parse(addresses), here, secret } : { nodes: 3 };

await using cluster = await Cluster.start({
  ...(/^postgres(ql)?:/.test(place)
    ? { storage: { postgres: place } }
    : { ...members, storage: { directory: place, shared: SHARED === '1' } }),
  stateMachines: { auction: new URL('./auction.js', import.meta.url) },
});
cluster.on('warning', ({ message }) => console.warn(message));
await cluster.ready({ timeoutMs: 60_000 });

const house = await openHouse(cluster);
await house.open('telescope', 'Brass telescope', 60_000);
await house.open('typewriter', 'Portable typewriter', 600_000);
await house.open('atlas', 'World atlas, 1924', 86_400_000);

const server = auctionServer(house).listen(Number(port), '127.0.0.1');
await once(server, 'listening');
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);

// `await using` stops the cluster at the end of the module, so the module waits.
await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
server.close().closeAllConnections();
