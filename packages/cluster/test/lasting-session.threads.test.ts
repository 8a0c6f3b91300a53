// @module-tag slow
/** A cluster keeps ten thousand sessions. Its own calls do not notice when theirs was removed. */
import { expect, test } from 'vitest';
import { countsOf, freshIds, startLedger, withOutstanding } from './running-cluster.ts';

test('a cluster takes commands of its own after ten thousand sessions of others', async () => {
  const cluster = await startLedger({ nodes: 1 });
  const options = { timeoutMs: 20_000 };
  const [before, after, ...others] = freshIds(10_003) as [string, string, ...string[]];
  await cluster.propose(before, options);
  await withOutstanding(others, 1_000, async (id) => {
    await cluster.session().propose(id, options);
  });
  await cluster.propose(after, options);
  const counts = await countsOf(cluster);
  expect([counts.get(before), counts.get(after)]).toEqual([1, 1]);
});
