// @module-tag slow
/** `simulateCluster`: runs repeat, faults have their effect, and what goes wrong is reported. */
import { raft } from '@quorate/consensus';
import { algorithms } from '@quorate/consensus/algorithm';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { type ClusterSimulationOptions, simulateCluster, type WorkloadCluster } from '../src/index.ts';
import { timedCounter as counter } from './timed-counter.ts';

type Counters = WorkloadCluster<typeof counter>;

const machines = { stateMachine: counter, stateMachines: { counter } };
const patient = { timeoutMs: 60_000 };
const calmly = <T>(workload: (cluster: Counters) => Promise<T>) =>
  simulateCluster({ ...machines, seed: 1, faults: false, virtualMsMax: 30_000 }, workload).then(
    ({ value }) => value,
  );

async function count(cluster: Counters): Promise<void> {
  const group = await cluster.addClient('one').openGroup('other', { stateMachine: 'counter', ...patient });
  for (let at = 0; at < 40; at++) {
    await Promise.allSettled([cluster.propose(1, patient), group.propose(1, patient)]);
    await cluster.sleep(cluster.random.below(200));
  }
}

afterEach(() => vi.restoreAllMocks());

describe.each(oneInCi(algorithms))('%s', (algorithm) => {
  test('a seed gives the same run again, and another seed another', async () => {
    const run = (seed: number) => simulateCluster({ ...machines, algorithm, seed }, count);
    const first = await run(1);
    expect(first.leaderChanges).toBeGreaterThan(0);
    expect(await run(1)).toEqual(first);
    expect((await run(2)).traceChecksum).not.toBe(first.traceChecksum);
  });

  test('groups keep their own state through another algorithm and a power failure', () =>
    simulateCluster({ ...machines, algorithm, seed: 3, faults: false }, async (cluster) => {
      const group = await cluster.openGroup('other', { stateMachine: 'counter' });
      expect(await cluster.openGroup('other', { stateMachine: 'counter' })).toBe(group);
      await Promise.all([cluster.propose(1), group.propose(5)]);
      expect(await cluster.reconfigure({ algorithm: algorithm === 'raft' ? 'multi-paxos' : 'raft' })).toBe(2);
      for (const node of cluster.nodes) await cluster.faults.crash(node);
      for (const node of cluster.nodes) await cluster.faults.restart(node);
      expect([await cluster.query(null), await group.query(null)]).toEqual([1, 5]);
    }));
});

test('the seed injects only the kinds that are asked for', async () => {
  const kindsOf = async (faults: false | ['kill']) => {
    const { strikes } = await simulateCluster({ ...machines, seed: 1, faults }, (cluster) =>
      cluster.sleep(10_000),
    );
    return Object.entries(strikes).flatMap(([kind, times]) => (times > 0 ? [kind] : []));
  };
  expect([await kindsOf(false), await kindsOf(['kill'])]).toEqual([[], ['kill']]);
});

test.each<[string, (cluster: Counters, leader: string) => unknown]>([
  ['killed', ({ faults }, leader) => faults.kill(leader)],
  ['paused', ({ faults }, leader) => faults.pause(leader)],
  ['muted', ({ faults }, leader) => faults.isolate(leader, 'out')],
  [
    'partitioned off',
    ({ faults, nodes }, leader) => faults.partition([nodes.filter((node) => node !== leader)]),
  ],
  ['left with a hung disk', ({ faults }, leader) => faults.disk(leader, { hang: true })],
])('a leader that is %s is replaced', (_, strike) =>
  calmly(async (cluster) => {
    const leader = await cluster.leader();
    await strike(cluster, leader);
    await cluster.propose(1);
    await cluster.sleep(5_000);
    expect(await cluster.leader()).not.toBe(leader);
  }),
);

test.each<[string, number, (cluster: Counters) => unknown]>([
  ['is paused', 1, ({ faults }) => faults.pause('one')],
  ['cannot send', 1, ({ faults }) => faults.isolate('one', 'out')],
  ['cannot receive', 2, ({ faults }) => faults.isolate('one', 'in')],
])('a client that %s is answered only after the healing', (_, meanwhile, strike) =>
  calmly(async (cluster) => {
    const client = cluster.addClient('one');
    await client.propose(1);
    await strike(cluster);
    const answer = client.propose(1);
    expect(await Promise.race([answer, cluster.sleep(2_000)])).toBeUndefined();
    expect(await cluster.query(null)).toBe(meanwhile);
    await cluster.faults.heal();
    expect(await answer).toBe(2);
  }),
);

test('a killed client does nothing more, and the others are stopped at the end', async () => {
  const stopped = await calmly(async (cluster) => {
    const client = cluster.addClient('one');
    void client.sleep(100).then(() => cluster.propose(1));
    await cluster.faults.kill('one');
    await cluster.sleep(1_000);
    expect(await cluster.query(null)).toBe(0);
    return cluster.stopped;
  });
  expect(stopped.reason).toMatchObject({ code: 'ERR_STOPPED' });
});

describe('a run fails', () => {
  test('with the seed and the error of a workload that throws', async () => {
    const cause = new Error('wrong');
    await expect(calmly(() => Promise.reject(cause))).rejects.toMatchObject({
      message: expect.stringMatching(/^raft, seed 1, at \d+ ms: wrong$/),
      cause,
    });
  });

  test('when the workload hangs', () =>
    expect(calmly(() => new Promise(() => undefined))).rejects.toThrow('did not end within 30000 ms'));

  test('when apply stores a counter of its module', async () => {
    let nextId = 0;
    const create = () => {
      const ids: number[] = [];
      return { ...counter.create(), apply: () => ids.push(nextId++), snapshot: () => ids };
    };
    const run = simulateCluster({ seed: 1, faults: false, stateMachine: { ...counter, create } }, (cluster) =>
      cluster.propose(1),
    );
    await expect(run).rejects.toThrow('stores a value from outside the log');
  });

  test('when apply is not deterministic', async () => {
    let calls = 0;
    const stateMachine = { ...counter, create: () => ({ ...counter.create(), apply: () => calls++ }) };
    const run = simulateCluster({ seed: 1, faults: false, stateMachine }, (cluster) => cluster.propose(1));
    await expect(run).rejects.toThrow('results or states differ');
  });

  test('when a safety property is broken in a group other than the first', async () => {
    const run = calmly(async (cluster) => {
      const group = await cluster.openGroup('other', { stateMachine: 'counter' });
      for (let at = 0; at < 200; at++) await group.propose(1);
    });
    const { inspect } = raft;
    // Only the second group gets so far.
    vi.spyOn(raft, 'inspect').mockImplementation((state) => {
      const seen = inspect(state);
      return seen.commitIndex > 150 ? { ...seen, role: 'leader' } : seen;
    });
    await expect(run).rejects.toThrow(/\(group 4096\)$/);
  });
});

test.each([
  { seed: 0.5 },
  { nodes: 8 },
  { algorithm: 'zab' },
  { faults: ['flood'] },
  { fault: false },
  { stateMachine: 'counter.js' },
])('refuses %o', (wrong) =>
  expect(
    simulateCluster({ ...machines, seed: 1, ...wrong } as ClusterSimulationOptions, async () => 0),
  ).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' }),
);
