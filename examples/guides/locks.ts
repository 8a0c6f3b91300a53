/** A guarded write, and the election of a leader: `node examples/dist/guides/locks.js ./data`, twice. */
import { Cluster } from 'quorate';
import { Kv, Locks } from 'quorate/services';

const cluster = await Cluster.start({ nodes: 3, storage: { directory: process.argv[2] ?? './data' } });
const kv = await Kv.open(cluster);
const locks = await Locks.open(cluster);
await locks.using('invoices', async (lock) => {
  const next = Number((await kv.get('invoices/last'))?.value ?? 0) + 1;
  await kv.put('invoices/last', next, { lock }); // rejected if the lock has been lost
  console.log('invoice', next);
});

const first = await locks.acquire('scheduler', { value: 'worker 1' });
const second = locks.acquire('scheduler', { value: 'worker 2' });
for await (const [leader] of locks.holders<string>('scheduler')) {
  console.log('leader:', leader?.value);
  if (leader?.value === 'worker 2') break;
  await first.release();
}
await (await second).release();

await cluster.stop();
