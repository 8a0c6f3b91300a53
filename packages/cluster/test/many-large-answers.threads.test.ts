// @module-tag slow
/** Queries whose answers fit a message one by one are all answered when they are sent together. */
import { expect, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { algorithms, freshIds, startLedger } from './running-cluster.ts';

test.each(oneInCi(algorithms, 1))(
  '%s: three hundred reads of a large value at once are all answered',
  async (algorithm) => {
    const cluster = await startLedger({ algorithm });
    const entries = freshIds(2_000).map((id) => `${id}${'-'.repeat(100)}`);
    await Promise.all(entries.map((id) => cluster.propose(id, { timeoutMs: 20_000 })));
    // Each answer has some 270 KB; together they are far more than one message may have.
    const reads = Array.from({ length: 300 }, () => cluster.query('all', { timeoutMs: 30_000 }));
    const outcomes = await Promise.allSettled(reads);
    const refused = outcomes
      .filter(({ status }) => status === 'rejected')
      .map((one) => String(Reflect.get(one, 'reason')));
    expect([...new Set(refused)]).toEqual([]);
  },
);
