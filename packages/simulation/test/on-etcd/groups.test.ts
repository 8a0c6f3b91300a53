/** Named groups on etcd. */
import { expect, test } from 'vitest';
import { keysOf } from '../../../storage/src/stores/keys.ts';
import { type SimulatedInstance, simulatedPrefix } from '../instances/instance.ts';
import { simulateInstances } from '../instances/simulate-instances.ts';
import { atWrite, failureOf, keys, type Ledger, ledger, patient, tuning } from './ledger.ts';

const options = { seed: 1, stateMachines: { ledger }, tuning };

function open(instance: SimulatedInstance, members?: readonly string[]) {
  return instance.openGroup<Ledger>('orders', { stateMachine: 'ledger', members, ...patient });
}

test('removing a group deletes its keys, ends its calls on every instance, and frees its name', () =>
  simulateInstances(options, async (run) => {
    const [one, other] = [await run.start(), await run.start()];
    const [group, same] = await Promise.all([open(one), open(other)]);
    for (let count = 0; count < 20; count++) await group.propose('old');
    expect(await same.query(null)).toHaveLength(20);
    expect(await one.cluster.removeGroup('orders')).toBe(true);
    await run.sleep(200);
    expect(await failureOf(same.propose('late'))).toMatch(/^ERR_NOT_FOUND/);
    const { group: prefix, gate } = keysOf(simulatedPrefix, group.number);
    expect(run.etcd.data.under(prefix).map(({ key }) => key)).toEqual([gate]);
    expect(await (await open(other)).propose('new')).toBe(1);
    expect(await (await open(one)).query(null)).toEqual(['new']);
    expect(await one.cluster.health({})).toEqual({ status: 'ok', problems: [] });
  }));

test('an instance learns that a group was removed while its thread was down', () =>
  simulateInstances(options, async (run) => {
    const [one, other] = [await run.start(), await run.start()];
    const group = await open(one);
    one.store.isCutOff = true;
    await other.cluster.removeGroup('orders');
    await one.restartThread();
    expect(await failureOf(group.query(null))).toMatch(/^ERR_NOT_FOUND/);
    expect(await (await open(one)).propose('new')).toBe(1);
  }));

test('the next start deletes the keys of a group whose remover has died', () =>
  simulateInstances(options, async (run) => {
    const remover = await run.start();
    const group = await open(remover);
    await group.propose('old');
    atWrite(
      run,
      (key) => key === keys.head,
      1,
      () => remover.kill(),
    );
    remover.cluster.removeGroup('orders').catch(() => undefined);
    await run.sleep(200);
    const { log } = keysOf(simulatedPrefix, group.number);
    expect(run.etcd.data.under(log)).not.toEqual([]);
    await run.start();
    await run.sleep(200);
    expect(run.etcd.data.under(log)).toEqual([]);
  }));

test('openGroup fails with the cause if the group cannot be opened, and the other groups continue', () =>
  simulateInstances({ ...options, mayFail: true }, async (run) => {
    const first = await run.start();
    const group = await open(first);
    await group.propose('a');
    await first.stop();
    const [record] = run.etcd.data.under(keysOf(simulatedPrefix, group.number).log);
    run.etcd.data.transact([], [{ remove: record?.key ?? '' }]);
    const later = await run.start();
    expect(await failureOf(open(later))).toMatch(/^ERR_LOG_CORRUPT.*group orders cannot be opened/);
    const other = await later.openGroup<Ledger>('other', { stateMachine: 'ledger' });
    expect(await other.propose('a')).toBe(1);
    expect((await later.cluster.health({})).problems).toContainEqual(
      expect.stringContaining('ERR_LOG_CORRUPT'),
    );
  }));

test('a placed group is on every instance, and cannot be moved', () =>
  simulateInstances(options, async (run) => {
    const [one, other] = [await run.start(), await run.start()];
    const group = await open(one, ['x', 'y']);
    await group.propose('a');
    expect(await (await open(other)).query(null)).toEqual(['a']);
    expect(group.status()).toMatchObject({ algorithm: 'etcd', members: ['local'], leader: 'local' });
    expect(await one.members()).toEqual([{ name: 'local', silentForMs: 0 }]);
    for (const change of [
      () => group.transferLeadership('local'),
      () => group.reconfigure({ algorithm: 'raft' }),
    ])
      expect(await failureOf(change())).toMatch(/^ERR_OPTION_INVALID.*not available with storage.etcd/);
  }));
