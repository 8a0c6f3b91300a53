/** A transaction over several shards changes all of them or none, whatever becomes of its coordinator. */
import assert from 'node:assert/strict';
import { Kv } from '@quorate/services';
import { expect } from 'vitest';
import { commandKind } from '../../src/format/message.ts';
import { Hold, intercepted, keyIn } from '../intercept.ts';
import { begun, next, outcomeOf, range, sleep, whileCutOff, within } from './steps.ts';
import { type ContractTest, patient, type TestCluster } from './test-cluster.ts';

const threeShards = { shards: 3, ...patient };
const { prepare, decide, finish, forget } = commandKind;

/** Adds one to each key. The first in key order is in the home shard. */
function increment(kv: Kv, keys: readonly string[]): Promise<void> {
  return begun(
    kv.transact(async (t) => {
      for (const key of keys) t.put(key, ((await t.get<number>(key))?.value ?? 0) + 1);
    }, patient),
  );
}

function valuesOf(kv: Kv, keys: readonly string[]): Promise<unknown[]> {
  return Promise.all(keys.map(async (key) => (await kv.get(key, patient))?.value ?? 0));
}

/** Begins a transaction over all shards, and resolves when its coordinator is held before a command to one of them. */
async function heldBefore(cluster: TestCluster, kind: number, shard: number) {
  const hold = new Hold();
  // Its sweeps are held too, as in a process that stands still.
  const client = intercepted(cluster.addClient(), ([called], to) => {
    if (called === 'unfinished') return new Hold().pass();
    return called === kind && to === shard && hold.pass();
  });
  const kv = await Kv.open(client, threeShards);
  const keys = range(3).map((at) => keyIn(kv, at, `${kind}-${shard}/${at}`));
  const done = increment(kv, keys);
  await hold.reached;
  const goOn = (): Promise<void> => {
    hold.release();
    return done;
  };
  return { keys, goOn };
}

/** What a shard has answered has to outlive its leader. */
async function restartLeaderOf(cluster: TestCluster, kv: Kv, shard: number): Promise<void> {
  const { leader = 'a' } = (await kv.shards(patient))[shard] ?? {};
  await cluster.faults.kill(leader);
  await cluster.faults.restart(leader);
}

export const deadCoordinator: ContractTest = {
  name: 'a transaction is whole or absent when its coordinator dies at any step',
  async run(cluster) {
    const kv = await Kv.open(cluster.addClient(), threeShards);
    const steps = [prepare, prepare, prepare, decide, finish, finish, forget];
    const dieAt = async (step: number) => {
      const client = cluster.addClient();
      const lost = new Hold();
      let sent = 0;
      const dying = intercepted(
        client,
        ([kind]) => steps.some((one) => one === kind) && sent++ === step && lost.pass(),
      );
      const keys = range(3).map((shard) => keyIn(kv, shard, `step-${step}/${shard}`));
      void increment(await Kv.open(dying, threeShards), keys);
      await lost.reached;
      await sleep(cluster, 20);
      await client.kill();
      return keys;
    };
    const written = await Promise.all(range(steps.length).map(dieAt));
    await restartLeaderOf(cluster, kv, cluster.random.below(3));
    for (const [step, keys] of written.entries()) {
      const value = step > steps.indexOf(decide) ? 1 : 0;
      expect(await valuesOf(kv, keys), `dead before step ${step}`).toEqual([value, value, value]);
      await increment(kv, keys);
    }
  },
};

export const slowCoordinator: ContractTest = {
  name: 'between a slow coordinator and one who meets its locks, the first decision stands',
  async run(cluster) {
    const kv = await Kv.open(cluster.addClient(), threeShards);
    const undecided = await heldBefore(cluster, decide, 0);
    const decided = await heldBefore(cluster, finish, 1);
    await restartLeaderOf(cluster, kv, 0);
    expect(await valuesOf(kv, decided.keys), 'the commit was overturned').toEqual([1, 1, 1]);
    expect(await valuesOf(kv, undecided.keys)).toEqual([0, 0, 0]);
    await Promise.all([undecided.goOn(), decided.goOn()]);
    expect(await valuesOf(kv, undecided.keys), 'the abort was overturned').toEqual([1, 1, 1]);
    expect(await valuesOf(kv, decided.keys)).toEqual([1, 1, 1]);
  },
};

export const latePrepare: ContractTest = {
  name: 'a prepare that comes after an abort commits nothing',
  async run(cluster) {
    const kv = await Kv.open(cluster.addClient(), threeShards);
    const late = [await heldBefore(cluster, prepare, 0), await heldBefore(cluster, prepare, 1)];
    await restartLeaderOf(cluster, kv, 2);
    for (const { keys, goOn } of late) {
      expect(await valuesOf(kv, keys)).toEqual([0, 0, 0]);
      await goOn();
      expect(await valuesOf(kv, keys), 'after the late prepare').toEqual([1, 1, 1]);
    }
  },
};

/** The partition of `transactions/three-phase-commit.test.ts`, which splits that protocol. */
export const noSplit: ContractTest = {
  name: 'a shard that is cut off from the decision waits for it',
  async run(cluster) {
    const kv = await Kv.open(cluster.addClient(), { ...threeShards, replicas: 2 });
    const [home, other] = await kv.shards(patient);
    const onlyAtHome = home?.members.find((node) => !other?.members.includes(node));
    assert(onlyAtHome !== undefined);
    const { keys } = await heldBefore(cluster, finish, 1);
    await whileCutOff(cluster, onlyAtHome, async () => {
      const read = kv.get(keys[1] as string, { timeoutMs: 4_000 });
      expect(await outcomeOf(read), 'it has decided alone').toBe('ERR_LOCK_HELD');
    });
    expect(await valuesOf(kv, keys)).toEqual([1, 1, 1]);
  },
};

export const watcherFinishes: ContractTest = {
  name: 'a watcher gets all of a committed transaction whose locks no call meets',
  async run(cluster) {
    const kv = await Kv.open(cluster.addClient(), threeShards);
    await using changes = kv.watch('');
    // Past the sweep with which every client begins.
    await sleep(cluster, 3_000);
    const { keys } = await heldBefore(cluster, finish, 1);
    const seen = await within(
      cluster,
      20_000,
      'a change did not come',
      Promise.all(keys.map(() => next(changes))),
    );
    expect(seen.map(({ key }) => key).sort()).toEqual(keys.sort());
  },
};
