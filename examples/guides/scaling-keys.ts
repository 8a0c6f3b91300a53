/** The code of docs/guides/scaling-keys.md. A store over 64 groups gains a node while it serves. */
import { embed } from 'quorate/embed';
import { AvailableKv, Kv } from 'quorate/services';

const quorate = embed({ nodes: 4, storage: { directory: './shards-data' } });
const { cluster } = await quorate.open();
const kv = await Kv.open(cluster, { shards: 64, replicas: 3 });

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

const available = await AvailableKv.open(cluster);
await available.put('cart', ['pen']);
await available.put('cart', ['book']); // without a version, it replaces nothing

const carts = await available.get<string[]>('cart');
console.log(carts.values); // [ [ 'book' ], [ 'pen' ] ]
const all = [...new Set(carts.values.flat())].sort();
await available.put('cart', all, { version: carts.version }); // replaces what was read
console.log((await available.get('cart')).values);

await quorate.close();
