// @module-tag slow
/** Nodes are killed, and started with another `apply` under the same version. */
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { a, b, type Code, c, names, restartableCluster } from './restartable-cluster.ts';

const changed = expect.objectContaining({
  code: 'ERR_STATE_DIVERGED',
  message: expect.stringMatching(/the state machine has changed.*raise the version/),
});
const tenfold = (command: number): number => 10 * command;
const tenfoldAt =
  (at: number): NonNullable<Code['adds']> =>
  (command, { position }) =>
    position === at ? tenfold(command) : command;

describe.each(oneInCi(['raft', 'multi-paxos']))('%s', (algorithm) => {
  test.each(['results', 'digest'] as const)(
    'a change that shows in the %s lets no node serve, and the old code finds 1,550',
    async (shows) => {
      const run = restartableCluster(algorithm, { snapshotEveryBytes: 1_000 });
      await run.start({ shows });
      await run.add(62, 25);
      run.kill();
      const snapshots = names.map(run.snapshotsOf);
      await run.start({ shows, adds: tenfold });
      await run.pass(2_000);
      expect(names.map((node) => run.failures.get(node))).toEqual([changed, changed, changed]);
      expect(run.sums()).toEqual([undefined, undefined, undefined]);
      expect(names.map(run.snapshotsOf)).toEqual(snapshots);
      run.kill();
      await run.start({ shows });
      await run.pass(2_000);
      expect([run.failures.size, run.sums()]).toEqual([0, [1_550, 1_550, 1_550]]);
    },
  );

  test('of ten commands right before a crash, the ninth is covered', async () => {
    const run = restartableCluster(algorithm);
    await run.start({});
    await run.add(10, 1);
    run.kill();
    await run.start({ adds: tenfoldAt(9) });
    expect([...run.failures.values()]).toContainEqual(changed);
  });

  test('the last command is covered on every node once the log is idle, in any group', async () => {
    const run = restartableCluster(algorithm, { groups: 3 });
    await run.start({});
    await run.add(10, 1, 2);
    await run.pass(1_100);
    const writes = (): number[] => run.cluster.nodes.map(({ diskChanges }) => diskChanges);
    const before = writes();
    await run.pass(10_000);
    expect(writes()).toEqual(before);
    run.kill();
    await run.start({ adds: tenfoldAt(10) });
    expect([...run.failures.values()]).toEqual([changed, changed, changed]);
    expect(run.failures.get(a)).toMatchObject({ details: { group: 2 } });
  });

  test('a damaged snapshot is not built anew by the changed code', async () => {
    const run = restartableCluster(algorithm, { snapshotEveryBytes: 1_000 });
    await run.start({});
    await run.add(45, 1);
    run.kill();
    const { content } = run.cluster.node(a).disk;
    const [newest = ''] = run.snapshotsOf(a);
    content.overwrite(newest, 70, Uint8Array.of(1, 2, 3));
    const damaged = content.image(newest).slice();
    await run.start({ adds: tenfold }, [a]);
    expect(run.failures.get(a)).toEqual(changed);
    expect([run.snapshotsOf(a), content.image(newest)]).toEqual([[newest], damaged]);
  });

  test('while saving is not allowed, a node keeps nothing of what it computes', async () => {
    const saving = { allowsMarks: false, allowsSnapshots: false };
    const run = restartableCluster(algorithm, { saving, snapshotEveryBytes: 200 });
    await run.start({ adds: tenfold });
    await run.add(10, 1);
    await run.pass(2_000);
    run.kill();
    await run.start({});
    await run.pass(2_000);
    expect([run.failures.size, run.sums()]).toEqual([0, [10, 10, 10]]);
  });

  test('a node that had not applied the last command, and applies it by the new code, is stopped', async () => {
    const run = restartableCluster(algorithm);
    await run.start({});
    await run.add(5, 1);
    await run.pass(1_100);
    run.kill([c]);
    await run.add(1, 1);
    await run.pass(2_000);
    await run.start({ adds: tenfoldAt(6) }, [c]);
    await run.pass(2_000);
    expect([...run.failures]).toEqual([[c, expect.objectContaining({ code: 'ERR_STATE_DIVERGED' })]]);

    // It has revoked its marks, so the old code may compute the state anew.
    run.kill([c]);
    await run.start({}, [c]);
    await run.pass(2_000);
    expect([run.failures.size, run.sums()]).toEqual([0, [6, 6, 6]]);
  });

  test('a node that went wrong unnoticed, and was sent a snapshot, does not trip over its marks', async () => {
    const run = restartableCluster(algorithm, { snapshotEveryBytes: 500 });
    await run.start({}, [a, b]);
    await run.add(1, 1);
    await run.start({ adds: tenfoldAt(2) }, [c]);
    await run.pass(100);
    await run.add(6, 1);
    run.cluster.partition([[a, b], [c]]);
    await run.add(100, 1);
    expect(run.sums()[2]).toBeGreaterThan(10);
    run.cluster.healNetwork();
    await run.pass(2_000);
    expect(run.failures.size).toBe(0);
    run.kill([c]);
    await run.start({}, [c]);
    await run.pass(2_000);
    expect([run.failures.size, run.sums()]).toEqual([0, [107, 107, 107]]);
  });
});
