/** Issues three invoice numbers: `node examples/dist/guides/etcd.js http://127.0.0.1:2379`, any number of times at once. */
import { Cluster } from 'quorate';
import { Kv, Locks } from 'quorate/services';

const endpoints = process.argv.slice(2);
const cluster = await Cluster.start({ storage: { etcd: { endpoints, prefix: '/shop' } } });
const kv = await Kv.open(cluster);
const locks = await Locks.open(cluster);

for (let count = 0; count < 3; count++) {
  await locks.using('invoices', async (lock) => {
    const next = Number((await kv.get('invoices/last'))?.value ?? 0) + 1;
    await kv.put('invoices/last', next, { lock }); // rejected if the lock has been lost
    console.log('invoice', next);
  });
}
await cluster.stop();
