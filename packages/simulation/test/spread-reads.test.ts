// @module-tag slow
/** Reads that all members share are as linearizable as those of the leader. */
import { defineStateMachine } from '@quorate/consensus';
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { simulateCluster } from '../src/index.ts';

/** A counter, and how many queries each of its instances has answered. */
function counter() {
  const instances: { answered: number }[] = [];
  const stateMachine = defineStateMachine<null, null, number>({ version: 1 }, () => {
    const instance = { answered: 0 };
    instances.push(instance);
    let count = 0;
    return {
      apply: () => ++count,
      query() {
        instance.answered += 1;
        return count;
      },
      snapshot: () => count,
      restore(saved) {
        count = saved as number;
      },
    };
  });
  return {
    stateMachine,
    answered: () => instances.map(({ answered }) => answered).filter((count) => count > 0),
  };
}

const patient = { timeoutMs: 120_000 };
const spread = { ...patient, spread: true };

describe.each(['raft', 'multi-paxos'])('%s', (algorithm) => {
  test('each member answers its share, whether the reads come together or one by one', async () => {
    const { stateMachine, answered } = counter();
    await simulateCluster({ algorithm, seed: 1, faults: false, stateMachine }, async (cluster) => {
      await cluster.propose(null);
      await cluster.sleep(500);
      await Promise.all(Array.from({ length: 30 }, () => cluster.query(null, spread)));
      expect(answered()).toEqual([10, 10, 10]);
      for (let read = 0; read < 6; read++) await cluster.query(null, spread);
      expect(answered()).toEqual([12, 12, 12]);
    });
  });

  test.each(oneInCi([1, 2, 3]))(
    'under the faults of seed %i they see what another client was told',
    async (seed) => {
      await simulateCluster({ algorithm, seed, stateMachine: counter().stateMachine }, async (cluster) => {
        const reader = cluster.addClient('reader');
        for (let round = 0; round < 20; round++) {
          const count = await cluster.propose(null, patient);
          const seen = await Promise.all([0, 1, 2].map(() => reader.query(null, spread)));
          expect(seen).toEqual([count, count, count]);
          await cluster.sleep(300);
        }
      });
    },
  );
});

test.each([{ node: 'a' }, { wait: true }, { spread: 1 as unknown as boolean }])(
  '%j is refused',
  async (odd) => {
    await simulateCluster(
      { seed: 1, faults: false, stateMachine: counter().stateMachine },
      async (cluster) => {
        await expect(cluster.query(null, { ...spread, ...odd })).rejects.toMatchObject({
          code: 'ERR_OPTION_INVALID',
          message: expect.stringContaining('option spread'),
        });
      },
    );
  },
);
