/** The space that is kept free for a compaction of etcd. */
import { expect, test } from 'vitest';
import { CompactionCost } from '../../src/store/node/compaction-cost.ts';

test('the larger writes of another prefix count until they are compacted', async () => {
  const cost = new CompactionCost();
  cost.wrote(100, 10);
  cost.measured({ revision: 10, usedBytes: 1e6 });
  cost.measured({ revision: 110, usedBytes: 9e6 });
  expect(cost.bytes).toBe(8e6);
  await cost.update(async (revision) => revision < 110);
  expect(cost.bytes).toBe(0);
  cost.measured({ revision: 120, usedBytes: 10e6 });
  expect(cost.bytes).toBe(2e6);
});
