/** Needs `nats-server` (Debian: `apt install nats-server`). `npm run test:nats` runs it. */
import { expect, test } from 'vitest';
import { nats } from '../../../dist/commands/peers/nats.js';
import { temporaryDirectory } from '../../start-bench.ts';
import { patient, testPeer } from './peer-tests.ts';

testPeer(nats, { options: '--peer nats --duration 500ms', system: /^JetStream 2/, isSynced: false });

test('the largest value is kept, an old revision conflicts, and a waiter gives up at its deadline', () =>
  nats.withCluster(temporaryDirectory(), async ({ openKv, openLocks }) => {
    const kv = await openKv();
    const value = 'x'.repeat(2 ** 20);
    expect(await kv.get('a', patient)).toBeUndefined();
    const revision = await kv.put('a', value, { ...patient, ifRevision: 0 });
    expect(await kv.get('a', patient)).toEqual({ value, revision });
    await kv.put('a', 'second', { ...patient, ifRevision: revision });
    await expect(kv.put('a', 'third', { ...patient, ifRevision: revision })).rejects.toMatchObject({
      code: 'ERR_CONFLICT',
    });

    const locks = await openLocks();
    const held = await locks.acquire('a', patient);
    await expect(locks.acquire('a', { timeoutMs: 200 })).rejects.toMatchObject({ code: 'ERR_LOCK_HELD' });
    const waiting = locks.acquire('a', patient);
    await held.release();
    expect((await waiting).token).toBeGreaterThan(held.token);
  }));
