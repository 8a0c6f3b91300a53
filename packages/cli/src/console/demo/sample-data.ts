/** Stores a few keys, actors, runs, a lock, jobs and files, so that the demo's pages for them have something to show. */
import type { Cluster } from '@quorate/cluster';
import { DurableActors, Files, Jobs, Kv, Locks, Workflows } from '@quorate/services';
import cart from './cart.ts';
import checkout from './checkout.ts';

const limits = { timeoutMs: 60_000 };

export async function storeSampleData(cluster: Cluster): Promise<void> {
  await using kv = await Kv.open(cluster, limits);
  await kv.put('config/retries', 3, limits);
  await kv.put('sessions/7f3a', { user: 'ada' }, { ...limits, ttlMs: 3_600_000 });
  await kv.put('users/ada', { name: 'Ada Lovelace', joined: new Date() }, limits);
  await kv.put('users/grace', { name: 'Grace Hopper', roles: ['admin'] }, limits);

  await using files = await Files.open(cluster, limits);
  await files.writeFile('/notes/hello.txt', 'Hello from the demo.\n', limits);
  await files.writeFile('/reports/may.csv', 'day,orders\n1,12\n2,17\n', limits);

  // The task is loaded only by a worker, and the demo starts none, so these jobs wait.
  await using jobs = await Jobs.open(cluster, { ...limits, work: [] });
  const task = new URL('./greet.js', import.meta.url);
  await jobs.enqueue(task, 'ada', { ...limits, queue: 'mail', id: 'greet-ada' });
  await jobs.enqueue(task, 'grace', { ...limits, queue: 'mail', id: 'greet-grace', delayMs: 3_600_000 });

  // The carts stay open, because the process that has opened them builds their indexes.
  const carts = await DurableActors.open(cluster, 'cart', cart, limits);
  await carts.at('ada', limits).add('tea');
  await carts.at('grace', limits).add('coffee');
  await carts.at('grace', limits).add('tea');

  // The worker stays, so that a run can be cancelled.
  const checkouts = await Workflows.open(cluster, 'checkout', checkout, limits);
  await checkouts.at('order-17', limits).start({ cents: 1_200 });
  await checkouts.at('order-17', limits).notify('shipped', 'parcel 5');
  await checkouts.at('order-18', limits).start({ cents: 450 });

  // The lock is held until the cluster stops.
  const locks = await Locks.open(cluster, limits);
  await locks.acquire('nightly-report', { ...limits, value: { pid: process.pid } });
}
