// @module-tag rotating
/** Needs `etcd` on the PATH (Debian: `apt install etcd-server`). `npm run test:etcd` runs it. */
import { expect, test } from 'vitest';
import { etcd } from '../../../dist/commands/peers/etcd.js';
import type { PeersResult } from '../../../src/commands/peers/result.ts';
import { cleanExit, startBench, temporaryDirectory } from '../../start-bench.ts';
import { patient, testPeer } from './peer-tests.ts';

testPeer(etcd, {
  options: '--peer etcd --cas 0.3 --duration 1s',
  env: { ETCD_NAME: 'mine' },
  system: /^etcd 3/,
  isSynced: true,
});

test('Quorate on etcd has a row, and its history is linearizable', async () => {
  const line =
    'peers --algorithm raft --peer on-etcd --workload kv --clients 16 --keys 4 --cas 0.3 --repeat 1';
  const { exit, result } = await startBench<PeersResult>(`${line} --warm-up 200ms --duration 1s`).ended;
  expect(exit).toEqual(cleanExit);
  expect(result?.rows[1]).toMatchObject({
    system: 'Quorate on etcd',
    verified: true,
    operations: { unknown: 0 },
  });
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
