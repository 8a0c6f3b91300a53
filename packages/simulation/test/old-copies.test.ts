// @module-tag slow
/** Two of three nodes are put back to an old copy of their disks. Results are all alike, and there is no digest. */
import { messageOf } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { a, b, c, restartableCluster, type Setup } from './restartable-cluster.ts';

const code = { shows: 'nowhere' } as const;

/** a and b are on the old copy and have a leader; c is down, and has ten commands more. */
async function putBack(algorithm: string, setup: Setup) {
  const run = restartableCluster(algorithm, setup);
  await run.start(code);
  await run.add(5, 1);
  await run.pass(1_100);
  run.kill();
  const copies = [await run.copyOf(a), await run.copyOf(b)] as const;
  await run.start(code);
  await run.add(10, 100);
  await run.pass(1_100);
  run.kill();
  run.cluster.node(a).insertDisk(copies[0]);
  run.cluster.node(b).insertDisk(copies[1]);
  await run.start(code, [a, b]);
  await run.pass(1_000);
  return run;
}

describe.each(['raft', 'multi-paxos'])('%s', (algorithm) => {
  const cases = [0, 3, 10, 14].flatMap((commands) =>
    [1 << 20, 300].map((snapshotEveryBytes, at) => ({ commands, snapshotEveryBytes, seed: at + 1 })),
  );

  test.each(cases)(
    'noticed when idle after $commands commands (snapshots after $snapshotEveryBytes bytes, seed $seed)',
    async ({ commands, ...setup }) => {
      const run = await putBack(algorithm, setup);
      await run.add(commands, 1);
      await run.pass(1_000);
      await run.start(code, [c]);
      await run.pass(2_000);
      expect(run.failures.size).toBeGreaterThan(0);
      for (const error of run.failures.values()) {
        expect(error).toMatchObject({ code: 'ERR_STATE_DIVERGED' });
        expect(messageOf(error)).toContain('put back to an old copy');
      }
      // No node is told that it has the wrong side's data.
      for (const [node, error] of run.failures)
        expect(error).not.toMatchObject({ details: { lost: node === c ? 'here' : 'elsewhere' } });
    },
  );

  test('a leader whose log ends before what a member has applied stops, and that member does not', async () => {
    const run = await putBack(algorithm, { snapshotEveryBytes: 100 });
    const leader = run.cluster.leader();
    await run.start(code, [c]);
    await run.pass(3_000);
    expect([...run.failures]).toEqual([[leader, expect.objectContaining({ details: { lost: 'here' } })]]);
    expect(run.sums().filter((sum) => sum === 1_005)).toHaveLength(2);
  });
});
