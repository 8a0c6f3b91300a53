/** A key-value store over HTTP: `node examples/dist/server/main.js ./data`, and a port if 8080 is taken. */

import { pino } from 'pino';
import { Cluster } from 'quorate';
import { Kv } from 'quorate/services';
import { kvServer } from './server.ts';

const [, , directory = './data', port = '8080'] = process.argv;

const log = pino();
// No `await using` here: it would stop the cluster at the end of this module, when the server has just begun.
const cluster = await Cluster.start({ nodes: 3, storage: { directory }, log });
const kv = await Kv.open(cluster, { timeoutMs: 30_000 });
const server = kvServer(cluster, kv, log);
await server.listen({ host: '127.0.0.1', port: Number(port) });

const signals = ['SIGINT', 'SIGTERM'] as const;
for (const signal of signals) process.on(signal, shutDown);

async function shutDown(signal: string): Promise<void> {
  // A second signal ends the process immediately. No acknowledged write is lost.
  for (const other of signals) process.off(other, shutDown);
  log.info({ signal }, 'shutting down');
  try {
    await server.close(); // finishes the requests in flight, which still need the cluster
    await kv.close();
  } finally {
    await cluster.stop();
  }
}
