/** The tutorial's last program: it counts until it is killed, and resumes at the next start. */
import { setTimeout } from 'node:timers/promises';
import { Cluster } from 'quorate';
import { Kv } from 'quorate/services';

const cluster = await Cluster.start({ nodes: 3, storage: { directory: './data' } });
const kv = await Kv.open(cluster);

let count = Number((await kv.get('count'))?.value ?? 0);
console.log(`found ${count}; end me with: kill -9 ${process.pid}`);
for (;;) {
  await kv.put('count', ++count);
  console.log(`saved ${count}`);
  await setTimeout(1_000);
}
