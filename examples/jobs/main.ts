/** Tasks on all nodes, one of which dies meanwhile: `node examples/dist/jobs/main.js ./data`. */
import { Cluster } from 'quorate';
import { Jobs, Kv } from 'quorate/services';

await using cluster = await Cluster.start({ nodes: 3, storage: { directory: process.argv[2] ?? './data' } });
await using jobs = await Jobs.open(cluster, { ttlMs: 2_000 });
const countPrimes = new URL('./count-primes.js', import.meta.url);
console.log(await jobs.run<number>(countPrimes, { from: 0, to: 100 }, { id: 'first-hundred' }));

const blocks = Array.from({ length: 20 }, (_, at) => ({ from: at * 100_000, to: (at + 1) * 100_000 }));
let total = 0;
for await (const count of jobs.map<number>(countPrimes, blocks)) {
  if (total === 0) await cluster.faults.kill('b'); // its tasks move to other nodes
  total += count;
}
console.log(total);

await using kv = await Kv.open(cluster);
console.log((await kv.get('primes/0-100000'))?.value);
