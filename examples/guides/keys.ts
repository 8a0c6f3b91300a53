/** Keys, a lease, a watch and a transaction: `node examples/dist/guides/keys.js ./data`. */
import { Cluster } from 'quorate';
import { Kv } from 'quorate/services';

await using cluster = await Cluster.start({ nodes: 3, storage: { directory: process.argv[2] ?? './data' } });
await using kv = await Kv.open(cluster);
await kv.put('config/color', 'green');
await using lease = await kv.lease({ ttlMs: 5_000 });
await kv.put('workers/7', { port: 8080 }, { lease }); // deleted when the lease ends
for await (const { type, key, value } of kv.watch('workers/', { initial: true })) {
  console.log(type, key, value);
  if (type === 'delete') break;
  await lease.revoke();
}

await kv.put('account/ann', 25);
await kv.transact(async (t) => {
  const ann = (await t.get<number>('account/ann'))?.value ?? 0;
  const bob = (await t.get<number>('account/bob'))?.value ?? 0;
  if (ann < 10) throw new Error('too little'); // nothing is written
  t.put('account/ann', ann - 10);
  t.put('account/bob', bob + 10);
});
for await (const { key, value } of kv.list('account/')) console.log(key, value);
