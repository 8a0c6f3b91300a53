// @module-tag slow
/** The health `ok` permits stopping any one member, whichever process has reported it. */
import type { Cluster, ClusterHealth } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { MachinesRun } from '../../src/machines/machines-run.ts';
import { beginChange, prepareChanges } from '../../src/machines/member-changes.ts';
import { clusterOf } from '../../src/processes/checked-calls.ts';

const ok = { status: 'ok', problems: [] };

function play(nodes: number, script: (run: MachinesRun) => Promise<void>, algorithm = 'raft'): Promise<void> {
  return new MachinesRun({ algorithm, seed: 1, nodes }).play(async (run) => {
    await run.heal();
    await script(run);
  });
}

function monitorsOf(run: MachinesRun) {
  const askAll = async <T>(ask: (cluster: Cluster) => Promise<T>): Promise<T[]> => {
    await run.runFor(5_000);
    const running = run.machines.flatMap(({ process }) => process?.cluster ?? []);
    return run.complete('the calls', Promise.all(running.map(ask)));
  };
  const allReport = async (expected: Partial<Record<keyof ClusterHealth, unknown>>): Promise<void> => {
    for (const health of await askAll((cluster) => cluster.health({})))
      expect(health).toMatchObject(expected);
  };
  return { askAll, allReport };
}

function place(run: MachinesRun, members: string): Promise<unknown> {
  return run.complete(
    'the creation',
    clusterOf(run.client.process).openGroup(members, { stateMachine: 'ids', members: [...members] }),
  );
}

test.each([
  [3, 1],
  [5, 2],
])('a broken link between two followers of %i members costs one tolerated failure', (nodes, tolerated) =>
  play(nodes, async (run) => {
    const { askAll, allReport } = monitorsOf(run);
    await allReport({ ...ok, failuresTolerated: tolerated });
    const [one = '', other = ''] = run.members
      .filter((member) => member !== run.leader)
      .map(({ name }) => name);
    run.routes.cut(one, other, 20_000);
    await allReport({ status: 'degraded', failuresTolerated: tolerated - 1 });
    const ofClient = (await askAll((cluster) => Promise.all([cluster.health({}), cluster.metrics({})]))).at(
      -1,
    );
    expect(ofClient?.[0].problems).toEqual([`the link between nodes ${one} and ${other} is broken`]);
    expect(ofClient?.[1].nodes).toMatchObject({
      [other]: { unheardMembers: 1 },
      [`${run.leader?.name}`]: { unheardMembers: 0 },
    });
    await run.heal();
    await allReport({ ...ok, failuresTolerated: tolerated });
  }),
);

test('the weakest group decides, and one without a majority is named with the way back', () =>
  play(5, async (run) => {
    const { allReport } = monitorsOf(run);
    await place(run, 'abc');
    await allReport({ ...ok, failuresTolerated: 1 });
    await place(run, 'de');
    const problems = ['too few replicas in group de to keep a quorum if one member stops'];
    await allReport({ status: 'degraded', problems, failuresTolerated: 0 });
    run.members[0]?.end('kill');
    await allReport({ status: 'degraded', missingCopies: 2 });
    run.members[1]?.end('kill');
    const advice = expect.stringMatching(/group abc .*quorate recover/);
    await allReport({ status: 'unavailable', problems: expect.arrayContaining([advice]) });
  }));

test('a small accept quorum tolerates fewer failures, because elections need more members', () =>
  play(
    5,
    async (run) => {
      await run.complete('the calls', clusterOf(run.client.process).reconfigure({ acceptQuorum: 2 }));
      await monitorsOf(run).allReport({ ...ok, failuresTolerated: 1 });
    },
    'multi-paxos',
  ));

test('a node that waits to become a member is named with the step that is missing', () =>
  play(3, async (run) => {
    await prepareChanges(run);
    const health = await run.complete('the calls', clusterOf(run.members.at(-1)?.process).health({}));
    expect(health.problems).toContainEqual(
      expect.stringMatching(/^node e has no vote .* repeat the change of members, and stop the node/),
    );
  }));

test('after growth, members whose option nodes is outdated cause a warning and no problem', () =>
  play(3, async (run) => {
    await prepareChanges(run);
    await run.runUntil(beginChange(run, run.client, [...'abcde']).isOver, 'the cluster did not grow');
    const warning = expect.stringMatching(/^node a was started without d, e in its option nodes/);
    await monitorsOf(run).allReport({ ...ok, warnings: expect.arrayContaining([warning]) });
  }));

test('the health is not ok while the controller cannot be asked', () =>
  play(3, async (run) => {
    for (const { process } of run.members) process?.pause({ mainOnly: true });
    const cluster = clusterOf(run.client.process);
    expect(await run.complete('the calls', cluster.health({}))).toEqual({
      status: 'degraded',
      problems: [expect.stringContaining('background work')],
      failuresTolerated: 0,
    });
  }));
