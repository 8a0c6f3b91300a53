/** Cases of the checks that a short load does not reach. */

import { expect, test } from 'vitest';
import { countCopies, migrationFault } from '../../src/measurement/shard-copies.ts';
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
  const ledger = new RevisionLedger(1, [10], () => 0);
  for (const revision of [11, 12, 13]) ledger.acknowledged(0, revision);
  ledger.found(0, 11);
  expect(ledger.audit([12])).toMatchObject({ acknowledged: 3, lost: 2, doubled: 0 });
});

test('a ledger grows without forgetting', () => {
  const ledger = new RevisionLedger(1, [0], () => 0);
  for (const revision of [1, 2 ** 24 + 1]) ledger.acknowledged(0, revision);
  expect(ledger.audit([2 ** 24 + 2])).toMatchObject({ lost: 0, doubled: 2 ** 24 - 1 });
});

test('each shard has its own revisions, and an unknown outcome explains a gap only there', () => {
  const ledger = new RevisionLedger(2, [0, 0], (key) => key);
  for (const key of [0, 1]) ledger.acknowledged(key, 1);
  ledger.unknown(0);
  expect(ledger.audit([3, 2])).toMatchObject({ acknowledged: 2, lost: 0, doubled: 0 });
  expect(ledger.audit([2, 3])).toMatchObject({ doubled: 1 });
});

test.each([
  [['ab bc', 'an cb'], undefined],
  [['ab bc', 'ab bc'], 'the new node took NO copy'],
  [['ab bc', 'an ac'], '1 of the copies moved between OLD nodes'],
  [['ab bc', 'ab ac', 'an bc'], '1 of the copies moved between OLD nodes'],
])('two shards move through %j: %s', (steps, fault) => {
  const placements = steps.map((step) => step.split(' ').map((nodes) => ({ members: [...nodes] })));
  expect(migrationFault({ copies: countCopies(placements, 'n') }, { wasStruck: false })).toBe(fault);
});
