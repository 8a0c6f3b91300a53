/** The code of docs/guides/locks.md. */
import { Fence, Kv, Locks } from 'quorate/services';
import { quorate } from './quorate.ts';

const { cluster } = await quorate.open();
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

const lock = await locks.tryAcquire('nightly-report');
if (lock !== undefined) {
  try {
    console.log('writing the report');
  } finally {
    await lock.release();
  }
}

const fence = new Fence();
await locks.using('printer', (held) => {
  fence.check(held.name, held.token); // throws if the fence has seen a newer token
  console.log('printing');
});

const downloads = locks.semaphore('downloads', 4);
const permit = await downloads.acquire();
console.log('one of at most four downloads');
await permit.release();

const both = await locks.acquireAll(['account/bob', 'account/ann']);
console.log('holding', both.locks.length, 'locks');

for await (const { name, holders, waiters } of locks.list('account/')) {
  console.log(name, holders.length, waiters); // account/ann 1 0, and then account/bob 1 0
}

const start = locks.barrier('start', 2);
await Promise.all([start.wait(), start.wait()]);
console.log('both parties have arrived');

await locks.close();
await quorate.close();
