/** Needs `etcd` on the PATH (Debian: `apt install etcd-server`). `npm run test:etcd` runs it. */
import { expect, test } from 'vitest';
import { etcd } from '../dist/peers/etcd.js';
import { patient, testPeer } from './peer-tests.ts';
import { temporaryDirectory } from './start-bench.ts';

testPeer(etcd, {
  options: '--peer etcd --cas 0.3 --duration 1s',
  env: { ETCD_NAME: 'mine' },
  system: /^etcd 3/,
  isSynced: true,
});

test('a waiter that gives up leaves the queue, and does not pass the lock on', () =>
  etcd.withCluster(temporaryDirectory(), async ({ openLocks }) => {
    const locks = await openLocks();
    const held = await locks.acquire('a', patient);
    const waits = [500, 1_000, 1_500].map((timeoutMs) => locks.acquire('a', { timeoutMs }));
    expect(await Promise.allSettled(waits)).toMatchObject(
      waits.map(() => ({ reason: { code: 'ERR_LOCK_HELD' } })),
    );
    await held.release();
    expect((await locks.acquire('a', patient)).token).toBeGreaterThan(held.token);
  }));
