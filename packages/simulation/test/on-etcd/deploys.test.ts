// @module-tag slow
/** Canaries and short-lived instances on etcd. */
import { defineStateMachine } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { type InstancesRun, simulateInstances } from '../instances/simulate-instances.ts';
import { atWrite, failureOf, keys, patient, snapshotsIn, tuning } from './ledger.ts';

/** A negative amount costs the fee. */
function accountWith(fee: number, hasDigest = true) {
  return defineStateMachine<number, null, number, number>({ version: 1 }, () => {
    let sum = 0;
    return {
      apply(amount) {
        sum += amount < 0 ? amount - fee : amount;
        return sum;
      },
      query: () => sum,
      ...(hasDigest && { digest: () => sum }),
      snapshot: () => sum,
      restore(saved) {
        sum = saved as number;
      },
    };
  });
}

const first = accountWith(0);
const changed = accountWith(5);
const second = defineStateMachine({ version: 2, previous: first, servesPrevious: true }, first.create);
const options = { seed: 1, stateMachine: first };
type Account = typeof first;

async function oneLife(run: InstancesRun<Account>, stateMachine: Account, amount: number): Promise<number> {
  const instance = await run.start({ stateMachine });
  return instance.group.propose(amount).finally(() => instance.stop());
}

test.each(['stays', 'stops', 'is due to save a snapshot'])(
  'a canary that differs and %s stops no other instance',
  (what) =>
    simulateInstances({ ...options, mayFail: true }, async (run) => {
      const fleet = [await run.start(), await run.start()];
      for (const { group } of fleet) await group.propose(10);
      await run.sleep(3_000);
      const saves = what.endsWith('snapshot');
      const canary = await run.start({ stateMachine: changed, ...(saves && { tuning }) });
      await canary.group.propose(-1);
      for (let count = 0; saves && count < 8; count++) await canary.group.propose(0);
      if (what === 'stops') await canary.stop();
      await run.sleep(10_000);
      expect(fleet.flatMap(({ failures }) => failures)).toEqual([]);
      if (what !== 'stops') expect(canary.failures.join()).toMatch(/ERR_STATE_DIVERGED/);
      expect(snapshotsIn(run)).toEqual([]);
      expect(await oneLife(run, first, 1)).toBe(20);
    }),
);

test('short lives leave a mark, so a changed apply cannot rewrite their history', () =>
  simulateInstances({ ...options, mayFail: true }, async (run) => {
    for (const amount of [100, -10, -10]) await oneLife(run, first, amount);
    expect(await failureOf(run.start({ stateMachine: changed }))).toMatch(/^ERR_STATE_DIVERGED/);
  }));

test('an instance that has not opened a group holds up its upgrade, even if it was started after the canary', () =>
  simulateInstances({ seed: 1 }, async (run) => {
    const open = async (account: Account) => {
      const instance = await run.start({ stateMachines: { account } });
      return { instance, group: await instance.openGroup<Account>('account', { stateMachine: 'account' }) };
    };
    const founder = await open(first);
    await founder.group.propose(1);
    await founder.instance.stop();
    const old = await run.start();
    const { group } = await open(second);
    const restarted = await run.start();
    expect(await failureOf(group.propose(1))).toMatch(/^ERR_UPGRADE_PENDING.*instance-2\/1 .*stateMachines/);
    await old.stop();
    expect(await failureOf(group.propose(1))).toMatch(/^ERR_UPGRADE_PENDING.*instance-4\/1 /);
    await restarted.stop();
    expect(await group.propose(1)).toBe(2);
  }));

test('a canary that is the first to reach etcd again waits for the old instances', () =>
  simulateInstances(options, async (run) => {
    const old = await run.start();
    const canary = await run.start({ stateMachine: second });
    await run.sleep(1_000);
    old.store.isCutOff = canary.store.isCutOff = true;
    await run.sleep(20_000);
    canary.store.isCutOff = false;
    await run.sleep(5_000);
    old.store.isCutOff = false;
    await run.sleep(20_000);
    expect(await old.group.propose(1)).toBe(1);
    await old.stop();
    expect(await canary.group.propose(1, patient)).toBe(2);
  }));

test('with upgradeDelayMs, a canary waits for old instances that are cut off alone', () =>
  simulateInstances(options, async (run) => {
    const old = await run.start();
    const canary = await run.start({ stateMachine: second, upgradeDelayMs: 60_000 });
    await run.sleep(1_000);
    old.store.isCutOff = true;
    await run.sleep(50_000);
    old.store.isCutOff = false;
    expect(await old.group.propose(1, patient)).toBe(1);
    old.kill();
    expect(await canary.group.propose(1, patient)).toBe(2);
  }));

test.each(['kill', 'stop'] as const)('a short life is served after a %s during an upgrade', (strike) =>
  simulateInstances(options, async (run) => {
    await oneLife(run, first, 1);
    const upgrader = run.add({ stateMachine: second });
    atWrite(
      run,
      (key) => key === keys.gate,
      1,
      () => void upgrader[strike](),
    );
    await run.sleep(12_000);
    expect(upgrader.replicas.get(0)?.state.version).toBe(strike === 'stop' ? 2 : 1);
    expect(await oneLife(run, second, 1)).toBe(2);
  }),
);

test('short lives save the snapshot after an upgrade without a digest, so the old version can be dropped', () =>
  simulateInstances(options, async (run) => {
    const previous = accountWith(0, false);
    await oneLife(run, previous, 1);
    await oneLife(run, defineStateMachine({ version: 2, previous }, previous.create), 1);
    expect(await oneLife(run, defineStateMachine({ version: 2 }, previous.create), 1)).toBe(3);
  }));

test.each([1, 2])(
  'after a pause, a changed apply cannot start beside %i instances and contradict them',
  (count) =>
    simulateInstances({ ...options, mayFail: true }, async (run) => {
      for (let at = 0; at < count; at++) await (await run.start()).group.propose(-10);
      await run.sleep(15_000);
      await expect(oneLife(run, changed, -1)).rejects.toMatchObject({ code: 'ERR_STATE_DIVERGED' });
      expect(await oneLife(run, first, 0)).toBe(-10 * count);
    }),
);
