// @module-tag slow
/** What callers and monitors see while etcd is unreachable, full or restored, and when instances disagree. */
import { defineStateMachine } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { decodeIdentity, encodeJson } from '../../../cluster/src/store/format/values.ts';
import { noEtcdFaults } from '../../src/world/simulated-store.ts';
import { simulateInstances } from '../instances/simulate-instances.ts';
import { failureOf, keys, type Ledger, ledger, ledgerWith, patient, read, tuning, write } from './ledger.ts';

const options = { seed: 1, stateMachine: ledger, tuning };
const mayFail = { seed: 1, stateMachine: ledger, mayFail: true };

test('without etcd, calls fail with its endpoint, weak reads work, and the instance resumes by itself', () =>
  simulateInstances(options, async (run) => {
    const instance = await run.start();
    const { group, cluster } = instance;
    await write(instance, 'a', 1);
    expect(await cluster.health({})).toEqual({ status: 'ok', problems: [] });
    run.etcd.isDown = true;
    expect(await failureOf(group.propose('sent', { timeoutMs: 1_000 }))).toMatch(
      /^ERR_OUTCOME_UNKNOWN.*simulated:etcd/,
    );
    await run.sleep(4_000);
    expect(await failureOf(group.propose('unsent'))).toMatch(/^ERR_NO_QUORUM.*simulated:etcd/);
    expect(await failureOf(group.query(null))).toMatch(/^ERR_NO_QUORUM.*simulated:etcd/);
    expect(await failureOf(cluster.ready({ timeoutMs: 500 }))).toMatch(/^ERR_NO_QUORUM.*simulated:etcd/);
    for (const consistency of ['session', 'eventual'] as const)
      expect(await group.query(null, { consistency })).toEqual(['a0']);
    expect(await cluster.health({})).toEqual({
      status: 'unavailable',
      problems: ['no leader with a quorum in the default group', expect.stringContaining('simulated:etcd')],
    });
    expect(instance.warnings).toEqual([expect.stringContaining('simulated:etcd')]);
    run.etcd.isDown = false;
    await cluster.ready({});
    await write(instance, 'b', 1);
    expect(await read(instance)).toEqual(['a0', 'b0']);
    expect(await cluster.health({})).toEqual({ status: 'ok', problems: [] });
    const { up, nodes } = await cluster.metrics({});
    expect(up).toEqual({ local: 1 });
    expect(nodes['local']).toMatchObject({ replicas: 1, leaders: 1, appliedCommands: 2, unappliedBytes: 0 });
    expect(nodes['local']?.syncs.total).toBeGreaterThan(2);
  }));

test('during the quota alarm commands are rejected unsent, reads and starts work, and then it resumes', () =>
  simulateInstances(options, async (run) => {
    const instance = await run.start();
    const { data } = run.etcd;
    await write(instance, 'a', 1);
    data.quotaBytes = 0;
    // etcd reports an error for this write, and applies it.
    expect(await instance.group.propose('last')).toBe(2);
    // The watch can report the record before the error arrives.
    await run.until(() => instance.warnings.length > 0);
    expect(await failureOf(instance.group.propose('unsent'))).toMatch(/^ERR_DISK_FULL.*simulated:etcd/);
    expect(await read(instance)).toEqual(['a0', 'last']);
    expect((await instance.cluster.health({})).problems).toContainEqual(
      expect.stringContaining('ERR_DISK_FULL'),
    );
    const later = await run.start();
    expect(await failureOf(later.group.propose('unsent'))).toMatch(/^ERR_DISK_FULL/);
    expect(await read(later)).toEqual(['a0', 'last']);
    Object.assign(data, { quotaBytes: Number.POSITIVE_INFINITY, hasAlarm: false });
    await run.sleep(2_000);
    await write(instance, 'b', 1);
    expect(await read(later)).toEqual(['a0', 'last', 'b0']);
    expect(instance.warnings).toEqual([expect.stringContaining('until etcd has space')]);
  }));

test('a watch that falls silent is noticed without any call', () =>
  simulateInstances(options, async (run) => {
    const [writer, reader] = [await run.start(), await run.start()];
    run.etcd.faults = { ...noEtcdFaults, silenceWatch: 1 };
    const ids = await write(writer, 'a', 2);
    await run.sleep(3_000);
    expect(await reader.group.query(null, { consistency: 'eventual' })).toEqual(ids);
  }));

test('a command above the limit is rejected, and large ones that are made together are not', () =>
  simulateInstances({ seed: 1, stateMachine: ledger }, async (run) => {
    const { group } = await run.start();
    const outcomes = [1_400_000, 1_300_000, 450_000, 450_000, 450_000].map((bytes) =>
      failureOf(group.propose('x'.padEnd(bytes))),
    );
    expect(await Promise.all(outcomes)).toEqual([
      expect.stringMatching(/^ERR_OPTION_INVALID.*at most 1310720 bytes/),
      ...Array(4).fill('it succeeded'),
    ]);
  }));

test('after its thread has died, an instance continues its sessions', () =>
  simulateInstances(options, async (run) => {
    const instance = await run.start();
    const ids = await write(instance, 'a', 20);
    const inFlight = instance.group.propose('b', patient);
    await run.sleep(1);
    await instance.restartThread();
    expect(await instance.group.query(null, { consistency: 'session' })).toEqual(expect.arrayContaining(ids));
    expect(await inFlight).toBe(21);
    expect(await read(instance)).toEqual([...ids, 'b']);
  }));

test('lease time keeps the pace of the clocks when its writer dies, and an outage counts 250 ms at most', () =>
  simulateInstances({ seed: 1, stateMachine: ledgerWith({ isTimed: true }), drifts: false }, async (run) => {
    const [writer, other] = [await run.start(), await run.start()];
    const countedIn = async (durationMs: number): Promise<number> => {
      const before = other.replicas.get(0)?.state.leaseTimeMs ?? 0;
      await run.sleep(durationMs);
      return (other.replicas.get(0)?.state.leaseTimeMs ?? 0) - before;
    };
    await write(writer, 'a', 1);
    expect(await countedIn(5_000)).toBeGreaterThan(4_700);
    writer.kill();
    expect(await countedIn(5_000)).toBeGreaterThan(4_300);
    run.etcd.isDown = true;
    run.time.after(20_000, () => Object.assign(run.etcd, { isDown: false }));
    const countedMs = await countedIn(30_000);
    expect(countedMs).toBeGreaterThan(5_000);
    expect(countedMs).toBeLessThanOrEqual(10_000 + 2 * 250);
  }));

test('a clock that is a day ahead is reported, and neither loses a command nor shifts the time', () =>
  simulateInstances({ ...options, drifts: false }, async (run) => {
    const [right, ahead] = [await run.start(), await run.start({ wallSkewMs: 86_400_000 })];
    const ids = await write(right, 'a', 2);
    ids.push(...(await write(ahead, 'b', 2)), ...(await write(right, 'c', 2)));
    await run.sleep(1_000);
    expect(await read(right)).toEqual(ids);
    expect(ahead.warnings).toEqual([expect.stringMatching(/no majority of the nodes has clocks/)]);
    expect(right.replicas.get(0)?.state.timeMs).toBeLessThan(right.clock.wallMs() + 3_000);
  }));

/** Its results depend on `salt`. */
function saltedWith(salt: () => number): Ledger {
  return defineStateMachine<string, null, number, readonly string[]>({ version: 1 }, () => {
    let ids: string[] = [];
    return {
      apply: (id) => ids.push(id) + salt(),
      query: () => ids,
      digest: () => ids.length,
      snapshot: () => ids,
      restore(saved) {
        ids = saved as string[];
      },
    };
  });
}

test('with a random apply, one instance survives', () =>
  simulateInstances(mayFail, async (run) => {
    const stateMachine = saltedWith(() => run.random.next());
    const all = await Promise.all([1, 2, 3].map(() => run.start({ stateMachine })));
    await Promise.allSettled(all.map((instance) => write(instance, instance.name, 2)));
    await run.sleep(3_000);
    const outcomes = await Promise.all(all.map(({ group }) => failureOf(group.propose('next'))));
    expect(outcomes.map((outcome) => outcome.split(':')[0]).sort()).toEqual([
      'ERR_STATE_DIVERGED',
      'ERR_STATE_DIVERGED',
      'it succeeded',
    ]);
  }));

test('another app on the prefix fails at its start, and the first goes on', () =>
  simulateInstances(mayFail, async (run) => {
    const first = await run.start();
    await write(first, 'a', 2);
    await run.sleep(2_000);
    const other = run.add({ stateMachine: saltedWith(() => 7) });
    expect(await failureOf(other.started)).toMatch(/^ERR_STATE_DIVERGED.*another app uses this prefix/);
    expect(other.warnings).toEqual([]);
    expect(await first.group.propose('b')).toBe(3);
  }));

test('another app fails at its start if the digest of its blank state differs', () =>
  simulateInstances(mayFail, async (run) => {
    await (await run.start()).stop();
    expect(await failureOf(run.start({ stateMachine: saltedWith(() => 7) }))).toMatch(/^ERR_STATE_DIVERGED/);
    expect(await (await run.start()).group.propose('a')).toBe(1);
  }));

test('another app that writes the first command stops, and the first goes on and restarts', () =>
  simulateInstances({ ...mayFail, stateMachine: saltedWith(() => 0) }, async (run) => {
    const first = await run.start();
    const other = await run.start({ stateMachine: saltedWith(() => 7) });
    await other.group.propose('foreign');
    await run.sleep(5_000);
    expect(await failureOf(other.group.propose('next'))).toMatch(/^ERR_STATE_DIVERGED/);
    expect(await first.group.propose('a')).toBe(2);
    await first.stop();
    expect(await read(await run.start())).toEqual(['foreign', 'a']);
  }));

test('a reader writes the mark if the writer has ended before it did', () =>
  simulateInstances({ ...mayFail, stateMachine: saltedWith(() => 0) }, async (run) => {
    const [writer] = [await run.start(), await run.start()];
    await write(writer, 'a', 1);
    writer.kill();
    await run.sleep(9_000);
    expect(await failureOf(run.start({ stateMachine: saltedWith(() => 7) }))).toMatch(/^ERR_STATE_DIVERGED/);
  }));

test('acceptReplayedState makes the state of one start count for the later ones', () =>
  simulateInstances(mayFail, async (run) => {
    const stateMachine = saltedWith(() => run.random.next());
    const first = await run.start({ stateMachine });
    const ids = await write(first, 'a', 2);
    await run.sleep(2_000);
    await first.stop();
    expect(await failureOf(run.start({ stateMachine }))).toMatch(/^ERR_STATE_DIVERGED.*acceptReplayedState/);
    await run.start({ stateMachine, acceptReplayedState: true });
    await run.sleep(8_000);
    expect(await read(await run.start({ stateMachine }))).toEqual(ids);
  }));

test.each(['1', 'another'])(
  'a running instance stops when etcd is restored with the cluster id %s',
  (clusterId) =>
    simulateInstances(mayFail, async (run) => {
      const instance = await run.start();
      await write(instance, 'a', 2);
      const backup = run.etcd.data.save();
      await write(instance, 'b', 2);
      run.etcd.restore(backup, clusterId);
      await run.sleep(100);
      expect(await failureOf(instance.group.propose('c'))).toMatch(
        /^ERR_STATE_DIVERGED.*restored from a backup/,
      );
      expect(await failureOf(run.start())).toMatch(
        clusterId === '1' ? 'it succeeded' : /^ERR_FOREIGN_DATA.*another etcd cluster/,
      );
    }),
);

test.each([
  [
    'stops if etcd has lost a record that the former one had read',
    true,
    /^ERR_STATE_DIVERGED.*no longer has record/,
  ],
  ['continues if that record was only trimmed', false, /^it succeeded/],
])('a restarted thread %s', (_, isRestored, outcome) =>
  simulateInstances({ ...options, mayFail: true }, async (run) => {
    const [witness, writer] = [await run.start(), await run.start()];
    const backup = run.etcd.data.save();
    await write(witness, 'a', 2);
    witness.pause();
    if (isRestored) run.etcd.restore(backup);
    else {
      await run.sleep(15_000);
      await write(writer, 'b', 150);
      expect(run.etcd.data.under(keys.log).length).toBeLessThan(100);
    }
    const restarted = witness.restartThread();
    await run.sleep(0);
    witness.resume();
    await restarted;
    expect(await failureOf(read(witness))).toMatch(outcome);
  }),
);

test.each([
  [
    'stops if the log was trimmed after etcd had lost its write',
    true,
    /^ERR_STATE_DIVERGED.*restored from a backup/,
  ],
  ['continues if the log was only trimmed', false, /^it succeeded/],
])('an instance that was cut off %s', (_, isRestored, outcome) =>
  simulateInstances({ ...options, mayFail: true }, async (run) => {
    const [witness, writer] = [await run.start(), await run.start()];
    const { store = expect.unreachable() } = witness.process;
    await write(writer, 'a', 2);
    const backup = run.etcd.data.save();
    await write(writer, 'b', 1);
    await read(witness);
    store.isCutOff = true;
    writer.kill();
    if (isRestored) run.etcd.restore(backup, '1');
    const later = await run.start();
    // Snapshots wait for an older instance until it counts as gone.
    await run.sleep(15_000);
    await write(later, 'c', 150);
    expect(run.etcd.data.under(keys.log).length).toBeLessThan(100);
    store.isCutOff = false;
    await run.sleep(10_000);
    expect(await failureOf(witness.group.query(null))).toMatch(outcome);
  }),
);

test('closing the prefix fences a command that is on its way, and later starts', () =>
  simulateInstances(mayFail, async (run) => {
    const instance = await run.start();
    const { data } = run.etcd;
    await write(instance, 'a', 1);
    const records = data.under(keys.log).length;
    const late = failureOf(instance.group.propose('b'));
    await run.sleep(0.2);
    for (const stored of data.under(keys.id))
      data.transact(
        [],
        [{ put: keys.id, value: encodeJson({ ...decodeIdentity(stored), state: 'closed' }) }],
      );
    expect(await late).toMatch(/^ERR_OUTCOME_UNKNOWN.*was closed/);
    expect(data.under(keys.log)).toHaveLength(records);
    expect(await failureOf(instance.group.propose('c'))).toMatch(/^ERR_FOREIGN_DATA/);
    expect(await failureOf(run.start())).toMatch(/^ERR_FOREIGN_DATA.*was closed/);
    data.transact([], [{ remove: keys.id }]);
    expect(await failureOf(run.start())).toMatch(/^ERR_FOREIGN_DATA.*is missing/);
  }));
