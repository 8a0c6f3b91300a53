// @module-tag slow
/** The founding with a fault at each step, the hazards of links and disks, and the planted bugs that these have to find. */
import type { NodeId } from '@quorate/core';
import { afterEach, describe, expect, test } from 'vitest';
import { isInCi } from '../../../core/test/ci-sample.ts';
import type { MachinesRun as Run } from '../../src/machines/machines-run.ts';
import { both, rule } from '../guards/removal.ts';
import { prepare, putAllBack, takeOut } from '../guards/take-out.ts';

const foundsByMajority = rule(
  'cluster/src/node/network/founding-record.ts#isFounded',
  () => (pledges: number, members: number) => 2 * pledges > members,
);
const keepsLease = rule(
  'consensus/src/format/clock-bound.ts#leaseMsOf',
  (leaseMsOf) => (tuning) => leaseMsOf({ ...tuning, isNetworked: false }),
);
const votesWhenBlank = rule(
  'cluster/src/hosts/local/node-argument.ts#nodeArgument',
  (nodeArgument) =>
    (...given) => ({ ...nodeArgument(...given), joins: undefined }),
);
prepare([foundsByMajority, keepsLease, votesWhenBlank]);
const { restart, restoreImage, separate, strike } = await import('../../src/machines/machine-strikes.ts');
const { MachinesRun } = await import('../../src/machines/machines-run.ts');
const { addressOf } = await import('../../src/world/simulated-routes.ts');
const { interruptFounding } = await import('../../src/machines/simulate-machines.ts');

afterEach(putAllBack);

/** In CI, the two kinds of power failure share the steps. */
const powerStride = isInCi ? 2 : 1;

// The founding does not depend on the algorithm, so the steps take turns. A second disk matters only between messages.
test.each([
  ['power failure', 0, powerStride],
  ['kill and power failure', powerStride - 1, powerStride],
  ['wipe', 0, 8],
  ['twin', 0, 8],
] as const)(
  'one cluster is founded, and all members vote, after a %s at any step',
  async (how, first, stride) => {
    const optionsAt = (step: number) => ({ algorithm: step % 2 === 0 ? 'raft' : 'multi-paxos', seed: 1 });
    let step = first;
    while (await interruptFounding(optionsAt(step), how, step)) step += stride;
    expect(step).toBeGreaterThan(30);
  },
);

/** `a` and `b` hear of each other and of `c`, while `c` and a twin of `b` hear of each other and of `a`. */
async function foundWithTwoViews(run: Run): Promise<void> {
  const [a, b, c] = run.members;
  if (a === undefined || b === undefined || c === undefined) throw new Error('there are three members');
  const twin = run.addTwin(b.node.name);
  const connectOnly = (...pairs: (typeof a)[][]): Promise<void> => {
    for (const one of run.withDisks)
      for (const other of run.withDisks)
        if (!pairs.some((pair) => pair.includes(one) && pair.includes(other)))
          separate(run, [one, other], 1_500);
    for (const machine of run.withDisks) machine.start();
    return run.runFor(1_500);
  };
  await connectOnly([a, twin], [b, c]);
  for (const forgetful of [a, c]) restart(forgetful);
  await connectOnly([a, c]);
  await connectOnly([a, b], [c, twin]);
  await run.finish();
}

/** The others elect a leader and write, while the app of the old leader goes on reading. */
async function cutOffLeader(run: Run): Promise<void> {
  await run.heal();
  strike(run, { kind: 'seems-dead', target: run.leader, durationMs: 1_000 });
  for (let round = 0; round < 25; round++) {
    await run.runFor(10);
    run.hurryCalls(10);
  }
  await run.finish();
}

async function wipeLeader(run: Run): Promise<void> {
  await run.heal();
  strike(run, { kind: 'wipe', target: run.leader, durationMs: 0 });
  await run.finish();
  expect(run.members.map(({ node }) => node.openedOf(1)?.replica.run.epoch.number)).toEqual([2, 2, 2]);
}

describe.each(both)('%s', (algorithm) => {
  const play = (script: (run: Run) => Promise<void>, groups = 1) =>
    new MachinesRun({ algorithm, seed: 1, groups }).play(script);

  test('two processes of one name found no second cluster, but they do if a majority is enough', async () => {
    await play(foundWithTwoViews);
    await takeOut([foundsByMajority]);
    await expect(play(foundWithTwoViews)).rejects.toThrow('there are two clusters');
  });

  test('a leader that seems dead answers no read, but it does if it keeps a lease', async () => {
    await play(cutOffLeader);
    await takeOut([keepsLease]);
    await expect(play(cutOffLeader)).rejects.toThrow('is stale');
  });

  test('a wiped member gets its vote from replace, and a blank voter is found', async () => {
    await play(wipeLeader, 2);
    await takeOut([votesWhenBlank]);
    await expect(play(wipeLeader, 2)).rejects.toThrow('from a disk that is not named');
  });

  test('seed 1: a restored disk is rejected although it has caught up from a member that had restarted', async () => {
    await play(async (run) => {
      await restoreImage(run, true);
      await run.finish();
      await run.requireSteadyLinks();
    });
  });
});

test('the links are steady after three twins have stopped', () =>
  new MachinesRun({ algorithm: 'raft', seed: 1 }).play(async (run) => {
    await run.heal();
    for (let count = 0; count < 3; count++) {
      strike(run, { kind: 'twin' });
      await run.runFor(500);
    }
    await run.finish();
    await run.requireSteadyLinks();
  }));

test('the members and a twin at the address of a named disk dial each other with a back-off', async () => {
  await new MachinesRun({ algorithm: 'raft', seed: 1 }).play(async (run) => {
    await run.heal();
    const twin = run.addTwin('a' as NodeId);
    for (const from of ['b', 'c']) run.routes.divert({ from, address: addressOf('a'), to: twin.name });
    const before = run.routes.dials;
    twin.start();
    await run.runFor(1_000);
    expect(run.routes.dials - before).toBeLessThan(20);
  });
});
