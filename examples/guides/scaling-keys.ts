/** A store over 64 groups grows by a node while it serves: `node examples/dist/guides/scaling-keys.js ./data`. */
import { Cluster } from 'quorate';
import { Kv } from 'quorate/services';

await using cluster = await Cluster.start({ nodes: 4, storage: { directory: process.argv[2] ?? './data' } });
await using kv = await Kv.open(cluster, { shards: 64, replicas: 3 });
await kv.put('account/ann', 25);
await cluster.reconfigure({ members: ['a', 'b', 'c', 'd', 'e'] });
await kv.rebalance(); // the store keeps serving requests
const shards = await kv.shards();
console.log('copies on e:', shards.filter(({ members }) => members.includes('e')).length);

await kv.transact(async (t) => {
  const ann = (await t.get<number>('account/ann'))?.value ?? 0;
  t.put('account/ann', ann - 10);
  t.put('account/bob', 10);
});
for await (const { key, value } of kv.list('account/')) console.log(key, value, 'in shard', kv.shardOf(key));
