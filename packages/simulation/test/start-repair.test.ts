// @module-tag slow
/** The ways out when a replay does not match its mark: the repair of a minority, and `acceptReplayedState`. */
import type { NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { a, b, type Code, c, names, restartableCluster } from './restartable-cluster.ts';

const tenfold = (command: number): number => 10 * command;
/** Each node computes another sum. */
const byNode: NonNullable<Code['adds']> = (command, { node, position }) =>
  position > 10 ? command : command * (names.indexOf(node) + 2);
const accept = { acceptReplayedState: true };

describe.each(oneInCi(['raft', 'multi-paxos']))('%s', (algorithm) => {
  /** All nodes have marked ten commands that add 1, and are down. */
  async function crashed(code: Code = {}, seed = 1) {
    const run = restartableCluster(algorithm, { seed });
    await run.start(code);
    await run.add(10, 1);
    await run.pass(1_100);
    run.kill();
    return run;
  }

  /** The nodes start without the option and without a mismatch, and serve. */
  async function expectSound(run: Awaited<ReturnType<typeof crashed>>, code: Code, sum: number) {
    run.kill();
    await run.start(code);
    await run.add(1, 1);
    await run.pass(2_000);
    expect([[...run.failures], run.sums()]).toEqual([[], [sum + 1, sum + 1, sum + 1]]);
  }

  test.each(names)('%s alone mismatches, and is repaired on its disk and in its epoch', async (odd) => {
    const run = await crashed();
    const code: Code = { adds: (command, on) => (on.node === odd && on.position <= 10 ? 0 : command) };
    await run.start(code);
    expect([...run.failures.keys()]).toEqual([odd]);
    await run.pass(2_000);
    expect(run.sums()).toEqual([10, 10, 10]);
    expect(run.cluster.node(odd).opened?.replica.status()).toMatchObject({ role: 'follower', epoch: 1 });
    await expectSound(run, code, 10);
  });

  test('a node that is left out does not make a majority with one that had nothing to compare', async () => {
    const run = restartableCluster(algorithm);
    await run.start({}, [a, b]);
    await run.add(10, 1);
    await run.pass(1_100);
    run.kill([a, b]);
    await run.start({ adds: tenfold });
    await run.pass(5_000);
    expect(run.sums()).toEqual([undefined, undefined, 0]);
  });

  test('a node is repaired after the others have changed the epoch without it', async () => {
    const run = await crashed();
    await run.start({}, [a, b]);
    const client = await run.cluster.addClient('operator' as NodeId);
    const other = algorithm === 'raft' ? 'multi-paxos' : 'raft';
    const change = { fromEpoch: 1, algorithm: other, acceptQuorum: undefined, members: names, renewed: [] };
    await run.finish(client.reconfigure(change, { timeoutMs: 5_000 }));
    await run.add(1, 1);
    await run.start({ adds: tenfold }, [c]);
    await run.pass(5_000);
    expect([[...run.failures.keys()], run.sums()]).toEqual([[c], [11, 11, 11]]);
  });

  test('the error names the option, and the version of Node only if that has changed', async () => {
    const run = await crashed({ nodeVersion: 'v22.1.0' });
    await run.start({ adds: tenfold, nodeVersion: 'v24.0.0' }, [a]);
    expect(run.failures.get(a)).toMatchObject({
      message: expect.stringContaining('Node has changed from v22.1.0 to v24.0.0'),
      details: { option: 'acceptReplayedState', previousNodeVersion: 'v22.1.0' },
    });
    await run.start({ adds: tenfold, nodeVersion: 'v22.1.0' }, [b]);
    expect(run.failures.get(b)).toMatchObject({ message: expect.not.stringContaining('Node') });
  });

  test('the option accepts the state of changed code', async () => {
    const run = await crashed();
    await run.start({ adds: tenfold, ...accept });
    await run.pass(4_000);
    expect([run.failures.size, run.sums()]).toEqual([0, [100, 100, 100]]);
    await expectSound(run, { adds: (command, { position }) => (position > 10 ? 1 : tenfold(command)) }, 100);
  });

  test.each(oneInCi([1, 2, 3]))('replays that all differ end in one state (seed %i)', async (seed) => {
    const run = await crashed({}, seed);
    await run.start({ adds: byNode, ...accept });
    await run.add(1, 1);
    await run.pass(4_000);
    const [sum] = run.sums();
    expect([21, 31, 41]).toContain(sum);
    expect([run.failures.size, run.sums()]).toEqual([0, [sum, sum, sum]]);
    await expectSound(run, { adds: byNode }, sum as number);
  });

  test('a digest that has changed is accepted by the option, also after the log was compacted', async () => {
    const run = restartableCluster(algorithm, { snapshotEveryBytes: 500 });
    await run.start({ shows: 'digest' });
    await run.add(80, 1);
    run.kill();
    const code: Code = { shows: 'digest', digestOffset: () => 1 };
    await run.start(code);
    expect(run.failures.get(a)).toMatchObject({ details: { option: 'acceptReplayedState' } });
    run.kill();
    await run.start({ ...code, ...accept });
    await run.pass(4_000);
    await expectSound(run, code, 80);
  });

  test('the option works when the quorum needs a follower that lacks compacted entries', async () => {
    const run = restartableCluster(algorithm, { snapshotEveryBytes: 500 });
    await run.start({ shows: 'digest' });
    await run.add(5, 1);
    run.kill([c]);
    await run.add(75, 1);
    await run.pass(1_100);
    run.kill([a, b]);
    const adds: Code['adds'] = (command, on) => (on.position < 80 ? command : names.indexOf(on.node) + 2);
    await run.start({ shows: 'digest', adds, ...accept }, [b, c]);
    await run.pass(5_000);
    const [, sum] = run.sums();
    expect([82, 83]).toContain(sum);
    expect([run.failures.size, run.sums()]).toEqual([0, [undefined, sum, sum]]);
  });

  test('replicas that stopped because no hash had a majority end in one state', async () => {
    const run = restartableCluster(algorithm);
    await run.start({ adds: byNode });
    await run.add(2, 1);
    await run.pass(3_000);
    expect(run.failures.size).toBe(3);
    run.kill();
    await run.start({ adds: byNode, ...accept });
    await run.pass(4_000);
    const [sum] = run.sums();
    expect([4, 6, 8]).toContain(sum);
    expect([run.failures.size, run.sums()]).toEqual([0, [sum, sum, sum]]);
  });

  test.each(names)('the option prefers the state of %s, which alone has matched', async (sound) => {
    const run = await crashed();
    await run.start({ adds: (command, { node }) => (node === sound ? command : 0), ...accept });
    await run.pass(4_000);
    expect([run.failures.size, run.sums()]).toEqual([0, [10, 10, 10]]);
  });

  test('a node that restarts with the option and is elected does not accept a second state', async () => {
    const run = await crashed();
    await run.start({}, [a, b]);
    await run.pass(1_000);
    run.kill([b]);
    await run.start({ adds: tenfold, ...accept }, [c]);
    // Snapshots do not reach c, so it is still in doubt when it is given the lead.
    const { replica } = run.cluster.node(c).opened ?? expect.unreachable();
    const { offered } = replica.exchange;
    replica.exchange.offered = () => undefined;
    await run.pass(2_000);
    run.cluster.node(a).opened?.replica.run.input({ type: 'transfer', to: c });
    await run.pass(3_000);
    expect(run.sums()).toEqual([10, undefined, undefined]);
    replica.exchange.offered = offered;
    await run.pass(5_000);
    expect([run.failures.size, run.sums()]).toEqual([0, [10, undefined, 10]]);
  });
});
