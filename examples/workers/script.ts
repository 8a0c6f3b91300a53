/** Reads the data of the running workers: `node examples/dist/workers/script.js ./data`. */
import { Cluster } from 'quorate';
import { Kv } from 'quorate/services';

await using cluster = await Cluster.connect({ directory: process.argv[2] ?? './data' });
await using kv = await Kv.open(cluster, { timeoutMs: 30_000 });
console.log('tickets:', (await kv.get('tickets/last', { timeoutMs: 30_000 }))?.value ?? 0);
