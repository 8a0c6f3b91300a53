/** The short tasks of the pages in `docs/guides/`, one after the other: `node examples/dist/guides/main.js`. */
import { Cluster, hasCode } from 'quorate';
import { AvailableKv, Fence, Files, Kv, Locks, Names } from 'quorate/services';

await using cluster = await Cluster.start({ nodes: 3, storage: 'memory' });
await using kv = await Kv.open(cluster);

await kv.put('users/ann', { city: 'Oslo' });
const entry = await kv.get<{ city: string }>('users/ann');
console.log(entry?.value.city); // Oslo

for await (const { key, value } of kv.list('users/')) console.log(key, value);

console.log(await kv.delete('users/ann')); // true

async function increment(key: string): Promise<number> {
  for (;;) {
    const current = await kv.get<number>(key);
    const next = (current?.value ?? 0) + 1;
    try {
      await kv.put(key, next, { ifRevision: current?.revision ?? 0 });
      return next;
    } catch (error) {
      if (!hasCode(error, 'ERR_CONFLICT')) throw error; // after a conflict, read again and retry
    }
  }
}
await Promise.all([increment('visits'), increment('visits')]);
console.log('visits:', await increment('visits'));

await kv.put('sessions/42', { user: 'ann' }, { ttlMs: 30 * 60_000 });
const session = await kv.get('sessions/42');
console.log(session?.expiresAtMs !== undefined); // true

const requests = await kv.increment('rate/ann', 1, { ttlMs: 60_000 });
if (requests > 100) throw new Error('too many requests in this minute');

for (const day of ['01', '02', '03']) await kv.put(`log/05-${day}`, 'sunny');
let last: string | undefined;
for await (const { key } of kv.list('log/', { reverse: true, limit: 2 })) last = key;
for await (const { key } of kv.list('log/', { reverse: true, limit: 2, after: last })) {
  console.log(key); // log/05-01
}
console.log(await kv.count('log/'), await kv.deletePrefix('log/')); // 3 3

await using changes = kv.watch('orders/');
await kv.put('orders/1', 'new');
await kv.put('orders/1', 'paid');
let cursor: string | undefined;
for await (const change of changes) {
  cursor = change.cursor; // keep it to resume later
  break;
}

for await (const { type, key, value } of kv.watch('orders/', { from: cursor })) {
  console.log(type, key, value); // put orders/1 paid
  break;
}

await using locks = await Locks.open(cluster);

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

await using both = await locks.acquireAll(['account/bob', 'account/ann']);
console.log('holding', both.locks.length, 'locks');

for await (const { name, holders, waiters } of locks.list('account/')) {
  console.log(name, holders.length, waiters); // account/ann 1 0, and then account/bob 1 0
}

const start = locks.barrier('start', 2);
await Promise.all([start.wait(), start.wait()]);
console.log('both parties have arrived');

await using names = await Names.open(cluster);

await names.write('/config/mode', 'normal');
await using events = names.watch('/config/mode');
console.log((await names.read('/config/mode'))?.contents); // normal
await names.write('/config/mode', 'read-only');
for await (const event of events) {
  console.log(event.type, (await names.read('/config/mode'))?.contents); // contents-changed read-only
  break;
}

await using files = await Files.open(cluster);

const { revision } = await files.writeFile('/reports/may.txt', 'first draft', { ifRevision: 0 });
await files.writeFile('/reports/may.txt', 'final version', { ifRevision: revision });

const firstWord = files.createReadStream('/reports/may.txt', { start: 0, end: 4, encoding: 'utf8' });
for await (const chunk of firstWord) console.log(chunk); // final

const info = await files.stat('/reports/may.txt');
const body = await files.readFile('/reports/may.txt', { ifRevision: info.revision });
console.log(body.length === info.size); // true

await files.rename('/reports', '/archive');
console.log(await files.readdir('/archive')); // [ 'may.txt' ]
await files.rm('/archive', { recursive: true });

await using available = await AvailableKv.open(cluster);

await available.put('cart', ['pen']);
await available.put('cart', ['book']); // without a version, it replaces nothing
console.log((await available.get('cart')).values); // [ [ 'book' ], [ 'pen' ] ]
