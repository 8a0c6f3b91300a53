/** What an instance concludes from the measurements of etcd. */
import { expect, test } from 'vitest';
import { keysOf } from '../../src/etcd/format/keys.ts';
import { QuotaGuard } from '../../src/etcd/node/quota-guard.ts';

/** With a quota of 100 bytes. */
async function guardAt(usedBytes: number, isQuotaKnown = true) {
  const etcd = { usedBytes, revision: 10, compactedRevision: 5, nowMs: 0 };
  const space = async (_: string, oldRevision: number) => ({
    ...etcd,
    sizeBytes: etcd.usedBytes,
    quotaBytes: 100,
    isQuotaKnown,
    wasCompacted: oldRevision < etcd.compactedRevision,
  });
  const guard = new QuotaGuard({
    store: { space },
    keys: keysOf('/shop'),
    clock: { nowMs: () => etcd.nowMs },
    warn: () => undefined,
  });
  await guard.measure();
  return { etcd, guard };
}

test('one manual compaction does not end the warning for ever', async () => {
  const { etcd, guard } = await guardAt(20);
  Object.assign(etcd, { usedBytes: 40, revision: 20 });
  await guard.measure();
  expect(guard.warnings).toEqual([]);
  etcd.nowMs += 25 * 3_600_000;
  expect(guard.warnings).toEqual([expect.stringContaining('over a day of history')]);
  etcd.compactedRevision = 20;
  await guard.measure();
  expect(guard.warnings).toEqual([]);
});

test('the snapshots of several groups do not count on the same space', async () => {
  const { guard } = await guardAt(50);
  expect([guard.reserve('a', 30), guard.reserve('b', 30)]).toEqual([true, false]);
  guard.release('a');
  expect(guard.reserve('b', 30)).toBe(true);
});

test('writes count before the next measurement', async () => {
  const { guard } = await guardAt(50);
  expect(guard.isFull).toBe(false);
  guard.answered(40);
  expect(guard.isFull).toBe(true);
});

test('an assumed quota rejects nothing, and holds no snapshot back once etcd has outgrown it', async () => {
  const { guard } = await guardAt(150, false);
  expect([guard.isFull, guard.reserve('a', 30)]).toEqual([false, true]);
});
