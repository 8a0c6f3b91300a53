// @module-tag slow
/** Each rule of placed groups has a run that needs it, and that fails when the rule is taken out. */
import type { LogRecord } from '@quorate/storage';
import { afterEach, describe, expect, test } from 'vitest';
import { both, type Removal, rule } from './guards/removal.ts';
import { prepare, putAllBack, takeOut } from './guards/take-out.ts';
import type { Workload } from './placed-workloads.ts';

interface Guard {
  readonly guard: string;
  readonly removal: Removal;
  readonly red: RegExp;
  readonly workload: Workload;
}

const noTombstone = rule(
  'consensus/src/replica/open-replica.ts#written',
  (written) => (log, first: LogRecord) => written(log, first),
);

/** The node restarts with a catalog that has the group's creation, and nothing later. */
const restartsBehind =
  (isRemoved: boolean): Workload =>
  async (cluster, run) => {
    const group = await openOn(cluster, 'one', 'a');
    await group.propose('x');
    await cluster.reconfigure({ members: [...'abcdef'] });
    await (isRemoved ? cluster.removeGroup('one') : group.reconfigure({ members: ['b'] }));
    await cluster.sleep(1_000);
    await cluster.faults.isolate('a');
    await cluster.faults.restart('a');
    await cluster.sleep(1_000);
    expect(replicaOn(run, 'a')?.run.votingRole).toBeUndefined();
  };

const guards: readonly Guard[] = [
  {
    guard: 'a node that the group has left keeps a tombstone',
    removal: noTombstone,
    red: /epoch 1|voter/,
    workload: restartsBehind(false),
  },
  {
    guard: 'a node keeps a tombstone of a removed group',
    removal: noTombstone,
    red: /epoch 1|voter/,
    workload: restartsBehind(true),
  },
  {
    guard: 'a replica beyond the placement is kept',
    removal: rule(
      'cluster/src/node/placement.ts#isNeeded',
      () =>
        ({ members }, { node, isInvited }) =>
          isInvited || members.includes(node),
    ),
    red: /in time/,
    async workload(cluster, run) {
      const group = await openOn(cluster, 'one', 'a');
      const moved = group.reconfigure({ members: ['b'] });
      await run.waitFor(() => replicaOn(run, 'b'));
      await cluster.faults.partition([['a', 'b']]);
      await moved;
      await group.propose('x');
      await cluster.faults.kill('a');
      await cluster.sleep(5_000);
      expect(await group.query(null)).toEqual(['x']);
    },
  },
  {
    guard: 'only an established epoch becomes the placement',
    removal: rule('consensus/src/format/epoch.ts#isEstablished', () => () => true),
    red: /in time/,
    async workload(cluster, run) {
      const leader = await cluster.leader();
      const [former = '', first = '', ...others] = cluster.nodes.filter((node) => node !== leader);
      const group = await openOn(cluster, 'one', former);
      await group.propose('x');
      group.reconfigure({ members: [first, ...others] }).catch(() => undefined);
      await stopProposedBy(run, former);
      for (const node of others) await cluster.faults.isolate(node);
      // By then the others have dropped what they had learned.
      await cluster.sleep(5_000);
      await cluster.faults.kill(first);
      await cluster.faults.heal();
      expect(await group.query(null)).toEqual(['x']);
    },
  },
  {
    guard: 'a former member answers no read',
    removal: rule('consensus/src/format/epoch.ts#mayBeReadOn', () => () => true),
    red: /expected \[\] to/,
    async workload(cluster, run) {
      const group = await openOn(cluster, 'one', 'a');
      const old = await openOn(cluster.addClient('old'), 'one', 'a');
      await cluster.faults.isolate('old');
      const moved = group.reconfigure({ members: ['b'] });
      await run.waitFor(() => replicaOn(run, 'b'));
      await cluster.faults.partition([['a', 'b']]);
      await moved;
      await cluster.faults.partition([]);
      await group.propose('x');
      await cluster.sleep(1_000);
      for (const node of ['a', 'b']) {
        await cluster.faults.link({ from: 'old', to: node, partitioned: false });
        await cluster.faults.link({ from: node, to: 'old', partitioned: false });
      }
      expect(await old.query(null, { consistency: 'eventual' })).toEqual(['x']);
    },
  },
];

prepare(guards.map(({ removal }) => removal));
const { openOn, playInside, replicaOn, stopProposedBy } = await import('./placed-workloads.ts');

afterEach(putAllBack);

describe.each(both)('%s', (algorithm) => {
  test.each(guards)('$guard', async ({ removal, red, workload }) => {
    const play = async () => {
      await playInside({ algorithm, seed: 1, nodes: 5 }, workload);
    };
    await play();
    await takeOut([removal]);
    await expect(play()).rejects.toThrow(red);
  });
});
