/** Cases of the checks that a short load does not reach. */
import { expect, test } from 'vitest';
import { ExclusionMonitor } from '../../src/workloads/exclusion-monitor.ts';
import { RevisionLedger } from '../../src/workloads/revision-ledger.ts';

test('a holder that was told of its loss may be succeeded, and its leaving does not free the lock', () => {
  const monitor = new ExclusionMonitor();
  const lost = new AbortController();
  const former = { token: 1, signal: lost.signal };
  const { signal } = new AbortController();
  monitor.entered('a', former);
  lost.abort();
  monitor.entered('a', { token: 2, signal });
  monitor.left('a', former);
  expect(monitor.verdict().verified).toBe(true);
  monitor.entered('a', { token: 3, signal });
  expect(monitor.verdict().verified).toBe(false);
});

test('the last writes are lost if the store goes on from an earlier revision', () => {
  const ledger = new RevisionLedger(1, 10);
  for (const revision of [11, 12, 13]) ledger.acknowledged(0, revision);
  ledger.found(0, 11);
  expect(ledger.audit(12)).toMatchObject({ acknowledged: 3, lost: 2, doubled: 0 });
});

test('a ledger grows without forgetting', () => {
  const ledger = new RevisionLedger(1, 0);
  for (const revision of [1, 2 ** 24 + 1]) ledger.acknowledged(0, revision);
  expect(ledger.audit(2 ** 24 + 2)).toMatchObject({ lost: 0, doubled: 2 ** 24 - 1 });
});
