/** An app that embeds a member, with the addresses of `quorate.json`. It logs as `quorate serve` does. */
import { readFileSync } from 'node:fs';
import { Cluster } from '@quorate/cluster';
import '@quorate/sql';
import { DurableActors, Jobs } from '@quorate/services';
import cart from './app/cart.mjs';

const here = process.argv[2];
const { nodes, clientsFile } = JSON.parse(readFileSync('quorate.json', 'utf8'));
const write = ({ event }, message) => console.log(JSON.stringify({ event, message }));
const patient = { timeoutMs: 90_000 };
const cluster = await Cluster.start({
  ...{ nodes, here, clientsFile, secret: readFileSync('secret', 'utf8'), storage: { directory: here } },
  stateMachines: {
    cart: new URL('./app/cart.mjs', import.meta.url),
    payment: new URL('./app/payment.mjs', import.meta.url),
  },
  log: { debug: write, info: write, warn: write, error: write },
});
await cluster.ready(patient);
const jobs = await Jobs.open(cluster, { concurrency: 1, ...patient });
await DurableActors.open(cluster, 'cart', cart, { jobs, ...patient });
write({ event: 'ready' }, 'ready');
