// @module-tag slow
/** An app whose `apply` was changed under the same version starts on the data of the old one. */
import { basename, join } from 'node:path';
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import type { StateMachineDefinition } from '@quorate/consensus';
import { expect } from 'vitest';
import { test } from './platforms/both-platforms.ts';
import { platform } from './platforms/test-platform.ts';
import { eventually, machineUrl, startCluster, temporaryDirectory } from './running-cluster.ts';

type Balance = StateMachineDefinition<number, null, number, number>;
const nodes = ['a', 'b', 'c'];
/** At a stop, followers get an election timeout for the last command, and the machine may be busy. */
const patient = { electionTimeoutMs: [150, 1_000], stopTimeoutMs: 30_000 } as const;
const call = { timeoutMs: 20_000 };

function start(directory: string, how: string, options: Partial<ClusterOptions> = {}) {
  const stateMachine = new URL(`?${how}`, machineUrl('balance'));
  return startCluster<Balance>({ stateMachine, storage: { directory }, ...options });
}

async function crash(cluster: Cluster<Balance>): Promise<void> {
  await Promise.all(cluster.status().members.map((node) => cluster.faults.kill(node)));
  await cluster.stop();
}

const balancesOf = (cluster: Cluster<Balance>): Promise<number[]> =>
  Promise.all(cluster.status().members.map((node) => cluster.query(null, { ...call, node })));

const snapshotsIn = (directory: string): string[][] =>
  nodes.map((node) => platform.files.below(join(directory, node, 'snapshots')).map((path) => basename(path)));

const changed = { code: 'ERR_STATE_DIVERGED', message: expect.stringContaining('raise the version') };

test('1,550 stays 1,550, after a crash and after a stop', async () => {
  const directory = temporaryDirectory();
  const first = await start(directory, 'unsaved');
  for (let at = 0; at < 31; at++) await first.propose(50, call);
  await crash(first);

  await expect(start(directory, 'factor=10').then(balancesOf)).rejects.toMatchObject(changed);
  expect(snapshotsIn(directory)).toEqual([[], [], []]);

  const old = await start(directory, '', patient);
  expect(await balancesOf(old)).toEqual([1_550, 1_550, 1_550]);
  await old.stop();
  const saved = snapshotsIn(directory);
  expect(saved.map(({ length }) => length)).toEqual([1, 1, 1]);

  // Nothing is replayed now, so the new code only applies what comes.
  const corrected = await start(directory, 'factor=10');
  expect(await balancesOf(corrected)).toEqual([1_550, 1_550, 1_550]);
  await corrected.stop();
  expect(snapshotsIn(directory)).toEqual(saved);
});

test('a stop saves the groups that have changed, with their last command, on every node', async () => {
  const directory = temporaryDirectory();
  const cluster = await start(directory, '', { ...patient, algorithm: 'multi-paxos', groups: 3 });
  const named = await cluster.openGroup<Balance>('named', { stateMachine: machineUrl('balance'), ...call });
  await Promise.all([cluster.group(2), named].map((group) => group.propose(1, call)));
  await cluster.stop();
  const [ofA = [], ...others] = snapshotsIn(directory);
  expect(ofA.map((name) => name.split('-')[0])).toEqual(['0', '2', '4096']);
  expect(others).toEqual([ofA, ofA]);
});

test('two nodes that are put back to an old copy are noticed, though the cluster is idle', async () => {
  const [directory, copy] = [temporaryDirectory(), temporaryDirectory()];
  const first = await start(directory, '');
  await first.propose(1, call);
  await first.stop();
  await platform.files.copyFolder(directory, copy);
  const second = await start(directory, '');
  for (let at = 0; at < 5; at++) await second.propose(10, call);
  await second.stop();
  for (const node of ['a', 'b']) {
    await platform.files.remove(join(directory, node));
    await platform.files.copyFolder(join(copy, node), join(directory, node));
  }
  const third = await start(directory, '');
  // If c is elected, it brings the others up to date, and nothing is lost.
  const outcome = await eventually('a node stops, or all have the newer history', async () => {
    const failed = Object.values(third.status().nodes).find(({ failure }) => failure !== undefined);
    if (failed !== undefined) return failed.failure?.message;
    const read = (node: string) => third.query(null, { node, consistency: 'eventual', timeoutMs: 500 });
    const balances = await Promise.all(nodes.map((node) => read(node).catch(() => undefined)));
    return balances.every((balance) => balance === 51) && 'caught up';
  });
  expect(outcome).toMatch(/put back to an old copy|^caught up$/);
});

/** Nodes that have marked 150, and were killed. */
async function crashedAt150(): Promise<string> {
  const directory = temporaryDirectory();
  const cluster = await start(directory, 'unsaved');
  const stateMachine = new URL('?unsaved', machineUrl('balance'));
  const named = await cluster.openGroup<Balance>('named', { stateMachine, ...call });
  for (const group of [cluster, named]) for (let at = 0; at < 3; at++) await group.propose(50, call);
  // The marks of these commands are written with the commits of the next ones.
  for (let round = 0; round < 3; round++) {
    for (const group of [cluster, named]) {
      await group.propose(0, call);
      await Promise.all(group.status().members.map((node) => group.query(null, { ...call, node })));
    }
  }
  await crash(cluster);
  return directory;
}

const withOption = { ...changed, details: { option: 'acceptReplayedState' } };

test('one node that mismatches does not block the start, and is repaired', {
  onlyReal: 'each thread needs its own instance of the module',
}, async () => {
  const directory = await crashedAt150();
  const cluster = await start(directory, `factor=10&only=${join(temporaryDirectory(), 'first')}`);
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  await eventually('the repair', () =>
    warnings.some((line) => line.includes('the default group was repaired')),
  );
  expect(warnings.filter((line) => line.includes('the default group is unavailable'))).toHaveLength(1);
  await eventually('all nodes serve', async () => (await cluster.health()).status === 'ok');
  expect(await balancesOf(cluster)).toEqual([150, 150, 150]);
});

test('the option that the error names is needed for one start only, also by a named group', async () => {
  const directory = await crashedAt150();
  const tenfold = { stateMachine: new URL('?factor=10', machineUrl('balance')), ...call };
  await expect(start(directory, 'factor=10')).rejects.toMatchObject(withOption);
  const old = await start(directory, 'unsaved');
  await expect(old.openGroup('named', tenfold)).rejects.toMatchObject(withOption);
  await crash(old);

  const stateMachines = { named: tenfold.stateMachine };
  await crash(await start(directory, 'factor=10', { acceptReplayedState: true, stateMachines }));
  const cluster = await start(directory, 'factor=10');
  const named = await cluster.openGroup<Balance>('named', tenfold);
  expect([await balancesOf(cluster), await named.query(null, call)]).toEqual([[1_500, 1_500, 1_500], 1_500]);
});
