/** An app that runs one member itself. Every machine starts it with the same `NODES` and its own `QUORATE_HERE`. */
import { Cluster } from 'quorate';
import { Kv } from 'quorate/services';

const { NODES: addresses = '{}' } = process.env;
const nodes: Record<string, string> = JSON.parse(addresses);

const { QUORATE_HERE: here, QUORATE_SECRET: secret } = process.env;
const cluster = await Cluster.start({
  nodes, // { a: 'one.example:7400', b: 'two.example:7400', c: 'three.example:7400' }
  here,
  secret,
  storage: { directory: './data' },
});
process.once('SIGTERM', () => void cluster.stop());
await cluster.ready();

const kv = await Kv.open(cluster, { timeoutMs: 60_000 });
await kv.put(`started/${cluster.here.join()}`, Date.now(), { timeoutMs: 60_000 });
console.log('ready');
