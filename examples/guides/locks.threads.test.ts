// @module-tag slow
// @module-tag nightly
/** What the two recipes guarantee, and what they do not when a holder pauses. */
import { Cluster } from 'quorate';
import { Fence, Kv } from 'quorate/services';
import { afterAll, expect, test } from 'vitest';
import { redisLock } from './locks-redis.ts';
import { zookeeperLock } from './locks-zookeeper.ts';

const cluster = await Cluster.start({ nodes: 3, storage: 'memory' });
const kv = await Kv.open(cluster);
afterAll(() => cluster.stop());

test("ZooKeeper's lock is held by one at a time, in the order of arrival", async () => {
  await using lease = await kv.lease();
  const order: number[] = [];
  const workers = Array.from({ length: 20 }, (_, worker) => worker);
  await Promise.all(
    workers.map(async (worker) => {
      const lock = await zookeeperLock(kv, 'fair', lease);
      order.push(worker);
      await kv.put('count', ((await kv.get<number>('count'))?.value ?? 0) + 1);
      await lock.release();
    }),
  );
  expect(order).toEqual(workers);
  expect((await kv.get('count'))?.value).toBe(20);
});

test("Redis's lock goes to one of those who try, and is free after its release", async () => {
  await using lease = await kv.lease();
  const tries = await Promise.all(Array.from({ length: 20 }, () => redisLock(kv, 'once', lease)));
  const held = tries.filter((lock) => lock !== undefined);
  expect(held).toHaveLength(1);
  expect(await held[0]?.release()).toBe(true);
  expect(await redisLock(kv, 'once', lease)).toBeDefined();
});

test.each([
  ['ZooKeeper', zookeeperLock],
  ['Redis', redisLock],
])("a holder of %s's lock that pauses loses it, and only a fence stops it", async (name, lock) => {
  const paused = await lock(kv, name, await kv.lease({ ttlMs: 1_000 }));
  await using changes = kv.watch(name, { initial: true });
  await changes.next();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_000);
  expect((await changes.next()).value).toMatchObject({ type: 'delete' });
  await using lease = await kv.lease();
  const next = await lock(kv, name, lease);
  const fence = new Fence();
  fence.check(name, next?.token as number);
  expect(() => fence.check(name, paused?.token as number)).toThrow(/is older than/);
  expect(await paused?.release()).toBe(false);
  expect(await next?.release()).toBe(true);
});
