// @module-tag slow
/** For how long a client remembers a lease that it no longer renews. `close()` revokes all that it remembers. */
import { expect, test } from 'vitest';
import { commandKind } from '../../src/format/message.ts';
import { Kv } from '../../src/index.ts';
import { codeOf, onCalmCluster } from '../calm-cluster.ts';
import { intercepted } from '../intercept.ts';

test(
  'a lease that was lost, or could not be revoked, is forgotten once the cluster has ended it',
  onCalmCluster(async ({ cluster }) => {
    const revoked: unknown[] = [];
    const kv = await Kv.open(
      intercepted(cluster, ([kind, lease]) => kind === commandKind.revoke && revoked.push(lease)),
    );
    const [lost, unrevoked] = [await kv.lease({ ttlMs: 1_000 }), await kv.lease({ ttlMs: 1_000 })];
    const kept = await kv.lease({ ttlMs: 60_000 });
    await cluster.faults.isolate('app');
    expect(await codeOf(unrevoked.revoke({ timeoutMs: 100 }))).toBe('ERR_OUTCOME_UNKNOWN');
    await cluster.sleep(8_000);
    expect(lost.signal.aborted).toBe(true);
    await cluster.faults.heal();
    await cluster.sleep(3_000);
    await kv.close();
    expect(revoked).toEqual([unrevoked.id, kept.id]);
  }),
);

test(
  'a lease that was lost is remembered while the cluster still has it',
  onCalmCluster(async ({ cluster, kv }) => {
    const other = await Kv.open(cluster);
    const lease = await other.lease({ ttlMs: 3_000 });
    await other.put('a', 1, { lease });
    await cluster.faults.partition(cluster.nodes.map((node) => [node]));
    await cluster.sleep(20_000);
    await cluster.faults.heal();
    expect([lease.signal.aborted, (await kv.get('a'))?.value]).toEqual([true, 1]);
    await other.close();
    expect(await kv.get('a')).toBeUndefined();
  }),
);
