/** The code of docs/guides/keys.md. */
import { hasCode } from 'quorate';
import { openKv } from './kv.ts';
import { quorate } from './quorate.ts';

const kv = await openKv();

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

const changes = kv.watch('orders/');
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

const lease = await kv.lease({ ttlMs: 5_000 });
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

await quorate.close();
