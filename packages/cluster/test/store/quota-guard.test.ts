/** What an instance concludes from the measurements of etcd. */
import { CodedError } from '@quorate/core';
import { expect, test, vi } from 'vitest';
import { keysOf } from '../../../storage/src/stores/keys.ts';
import { QuotaGuard } from '../../src/store/node/quota-guard.ts';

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
  const { guard } = await guardAt(30);
  expect([guard.reserve('a', 30), guard.reserve('b', 30)]).toEqual([true, false]);
  guard.release('a');
  expect(guard.reserve('b', 30)).toBe(true);
});

test('the conversions of several groups do not count on the same space', async () => {
  const { guard } = await guardAt(30);
  expect(await guard.reserveConversion('a', 10)).toBeUndefined();
  expect(await guard.reserveConversion('b', 10)).toBeGreaterThan(100);
  expect(await guard.reserveConversion('a', 10)).toBeUndefined();
  guard.releaseConversion('a');
  expect(await guard.reserveConversion('b', 10)).toBeUndefined();
});

test('a snapshot leaves room for the pages that etcd copies', async () => {
  const { guard } = await guardAt(73);
  expect([guard.reserve('a', 8), guard.reserve('a', 4)]).toEqual([false, true]);
});

test('writes count twice until they are compacted, which drops no results', async () => {
  const { etcd, guard } = await guardAt(50);
  for (let revision = 10; revision <= 50; revision++) guard.compaction.wrote(1, revision);
  expect([guard.isFull, guard.reserve('a', 5), guard.historyBudget?.includesResults]).toEqual([
    true,
    false,
    false,
  ]);
  etcd.compactedRevision = 43;
  await guard.measure();
  expect([guard.isFull, guard.reserve('a', 5), guard.compaction.bytes]).toEqual([false, true, 2 * 7]);
  etcd.usedBytes = 92;
  await guard.measure();
  expect(guard.bytesLeftFor('a')).toBeLessThan(0);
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

test('a nearly full etcd still takes a snapshot that needs little of the remaining space', async () => {
  const { guard } = await guardAt(90);
  expect([guard.reserve('a', 3), guard.reserve('a', 1.5)]).toEqual([false, true]);
});

test('histories and logs get less space as etcd fills, and results are dropped last', async () => {
  const { guard } = await guardAt(5);
  const limits = () => [guard.historyBudget, guard.snapshotInterval(32)];
  expect(limits()).toEqual([undefined, 32]);
  guard.answered(10);
  expect(limits()).toEqual([{ bytesMax: 100 / 16, includesResults: false }, 2]);
  guard.answered(65);
  expect(limits()).toEqual([{ bytesMax: 100 / 128, includesResults: true }, 2]);
});

test('an unknown quota limits histories from its first alarm until it has been raised', async () => {
  const { etcd, guard } = await guardAt(64, false);
  expect(guard.historyBudget).toBeUndefined();
  await guard.noteAlarm();
  etcd.usedBytes = 32;
  await guard.measure();
  expect(guard.historyBudget?.bytesMax).toBe(4);
  etcd.usedBytes = 90;
  await guard.measure();
  expect(guard.historyBudget).toBeUndefined();
});

test('an etcd that hides its size causes one warning until it tells it, and an outage causes none', async () => {
  const [space, warn] = [vi.fn(), vi.fn()];
  const guard = new QuotaGuard({ store: { space }, keys: keysOf('/shop'), clock: { nowMs: () => 0 }, warn });
  space.mockRejectedValue(new CodedError('ERR_NO_QUORUM', 'it is down'));
  await guard.measure();
  expect(guard.warnings).toEqual([]);
  space.mockRejectedValue(new CodedError('ERR_NOT_ALLOWED', 'denied', { hidesSize: true }));
  await guard.measure();
  await guard.measure();
  expect(guard.warnings).toEqual([expect.stringContaining('cannot watch the quota')]);
  expect(warn).toHaveBeenCalledOnce();
  space.mockResolvedValue({ sizeBytes: 1, usedBytes: 1, quotaBytes: 100, isQuotaKnown: true, revision: 1 });
  await guard.measure();
  expect(guard.warnings).toEqual([]);
});
