/** Members of different releases: a group is raised to a level only when all of them have it. */
import { describe, expect, test } from 'vitest';
import { a, b, c, names, restartableCluster } from './restartable-cluster.ts';

type Run = ReturnType<typeof restartableCluster>;
const earlier = { levelMax: 1 };
const levelsOf = (run: Run) => names.map((node) => run.cluster.node(node).opened?.state.epoch.level);

describe.each(['raft', 'multi-paxos'])('%s', (algorithm) => {
  test('a new group applies its first command at the newest level', async () => {
    const run = restartableCluster(algorithm);
    await run.start({}, [a, b]);
    await run.add(1, 1);
    await run.pass(500);
    expect(levelsOf(run)).toEqual([2, 2, undefined]);
  });

  test('the last member to be updated raises the level, in the same epoch and permanently', async () => {
    const run = restartableCluster(algorithm);
    await run.start(earlier);
    await run.add(3, 1);
    run.kill();
    await run.start({}, [a, b]);
    await run.start(earlier, [c]);
    await run.add(3, 1);
    await run.pass(5_000);
    expect(levelsOf(run)).toEqual([1, 1, 1]);
    expect(names.map((node) => run.cluster.node(node).opened?.replica.isIdle)).toEqual([true, true, true]);

    run.kill([c]);
    await run.pass(5_000);
    expect(levelsOf(run)).toEqual([1, 1, undefined]);
    await run.start({}, [c]);
    await run.pass(2_000);
    expect(levelsOf(run)).toEqual([2, 2, 2]);

    await run.add(3, 1);
    await run.pass(1_100);
    run.kill();
    await run.start({});
    const epochs = names.map((node) => run.cluster.node(node).opened?.replica.run.epoch);
    expect(epochs).toMatchObject(names.map(() => ({ number: 1, level: 2 })));
    expect([run.failures.size, run.sums()]).toEqual([0, [9, 9, 9]]);
  });
});
