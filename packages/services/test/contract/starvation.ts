/** No transaction starves, and none starves or blocks other callers on its way. */
import assert from 'node:assert/strict';
import { Kv, Locks, type Transaction } from '@quorate/services';
import { expect } from 'vitest';
import { commandKind } from '../../src/format/message.ts';
import { Hold, intercepted } from '../intercept.ts';
import { onShards } from './layouts.ts';
import { begun, range, sleep, within } from './steps.ts';
import { type ContractTest, patient, type TestCluster } from './test-cluster.ts';

/** A new group needs a moment to reach version 2, without which attempts stay optimistic. A count waits for that. */
async function open(cluster: TestCluster): Promise<Kv> {
  const kv = await Kv.open(cluster.addClient(), patient);
  await kv.count('', patient);
  return kv;
}

const numberAt = async (t: Transaction, key: string): Promise<number> =>
  (await t.get<number>(key))?.value ?? 0;

async function add(t: Transaction, key: string, amount: number): Promise<void> {
  t.put(key, (await numberAt(t, key)) + amount);
}

/** Repeats the steps side by side until `work` has ended. */
async function beside<T>(steps: readonly (() => Promise<unknown>)[], work: () => Promise<T>): Promise<T> {
  let isOver = false;
  const loops = steps.map(async (step) => {
    while (!isOver) await step();
  });
  const result = work().finally(() => {
    isOver = true;
  });
  return (await Promise.all([result, ...loops]))[0];
}

export const oneMoment: ContractTest = {
  name: 'a transaction that only reads sees one moment, although its keys are written during every run',
  async run(cluster) {
    const [reader, writer] = [await open(cluster), await open(cluster)];
    let runs = 0;
    const transfer = async (t: Transaction): Promise<void> => {
      await Promise.all([add(t, 'ann', -3), add(t, 'bob', 1), add(t, 'cyd', 1), add(t, `new/${runs}`, 1)]);
    };
    const sum = await reader.transact(async (t) => {
      assert(++runs <= 3, 'the reader keeps losing');
      let total = await numberAt(t, 'ann');
      await writer.transact(transfer, patient);
      total += await numberAt(t, 'bob');
      // The first snapshot lacks what only the second run reads.
      if (runs > 1) total += await numberAt(t, 'cyd');
      for await (const { value } of t.list<number>('new/')) total += value;
      return total;
    }, patient);
    expect(sum, 'the sum is of two moments').toBe(0);
  },
};

export const loserWins: ContractTest = {
  name: 'a slow transaction wins against fast writers, also if it reads another key in every run',
  async run(cluster) {
    const [slow, fast] = [await open(cluster), await open(cluster)];
    let [runs, additions] = [0, 0];
    const puts: Promise<unknown>[] = [];
    const steps = [
      () => fast.transact((t) => add(t, 'ann', 1), patient).then(() => ++additions),
      () => fast.put('list/last', 1, patient),
    ].map((step) => () => step().then(() => sleep(cluster, 25)));
    await beside(steps, () =>
      slow.transact(async (t) => {
        assert(++runs <= 8, 'it keeps losing');
        await Promise.all([add(t, 'ann', 1_000_000), add(t, 'bob', 1), t.get(`item/${runs}`)]);
        puts.push(begun(fast.put(`item/${runs}`, 1, patient)));
        for await (const { key } of t.list('list/')) t.put('cyd', key);
        await sleep(cluster, 120);
      }, patient),
    );
    await Promise.all(puts);
    expect((await slow.get('ann', patient))?.value).toBe(1_000_000 + additions);
  },
};

export const putPassesQueue: ContractTest = {
  name: 'a put gets through an endless queue of transactions that claim its key',
  async run(cluster) {
    const queued = new Hold();
    const client = cluster.addClient();
    // Each rival gets a source of its own, because the transactions of one source take turns without claims.
    const source = () => intercepted(client, ([kind]) => kind === 'turn' && void queued.pass());
    const rivals = await Promise.all(range(6).map(() => Kv.open(source(), patient)));
    const kv = await open(cluster);
    const slowly = async (t: Transaction): Promise<void> => {
      await add(t, 'ann', 1);
      await sleep(cluster, 100);
    };
    await beside(
      rivals.map((rival) => () => rival.transact(slowly, patient)),
      async () => {
        await queued.reached;
        await within(cluster, 10_000, 'the put has starved', kv.put('ann', 1_000_000, patient));
      },
    );
    expect((await kv.get<number>('ann', patient))?.value).toBeGreaterThanOrEqual(1_000_000);
  },
};

export const claimsEnd: ContractTest = {
  name: 'the claims of a transaction end if its process dies or its function hangs',
  async run(cluster) {
    const kv = await open(cluster);
    const stuckOn = async (key: string) => {
      const [client, stuck] = [cluster.addClient(), new Hold()];
      let hasClaimed = false;
      const noteClaim = (kind: unknown): void => {
        hasClaimed ||= kind === commandKind.claim;
      };
      const loser = await Kv.open(
        intercepted(client, ([kind]) => noteClaim(kind)),
        patient,
      );
      const run = async (t: Transaction): Promise<void> => {
        await add(t, key, 1);
        await (hasClaimed ? stuck.pass() : kv.put(key, 0, patient));
      };
      void begun(loser.transact(run, patient));
      await stuck.reached;
      return client;
    };
    await (await stuckOn('ann')).kill();
    await stuckOn('bob');
    const puts = Promise.all([kv.put('ann', 7, patient), kv.put('bob', 7, patient)]);
    await within(cluster, 20_000, 'a claim blocks its key', puts);
  },
};

export const deadWaiters: ContractTest = {
  name: 'when the lease of a holder expires, waiters that do not answer are passed over but keep their places',
  async run(cluster) {
    const dying = cluster.addClient();
    const holder = await Locks.open(dying, { ...patient, ttlMs: 3_000 });
    await holder.acquire('migration');
    const enqueue = async () => {
      const [client, attends] = [cluster.addClient(), new Hold()];
      const watched = intercepted(client, ([kind]) => kind === 'rollCall' && void attends.pass());
      const granted = begun((await Locks.open(watched, { ...patient, ttlMs: 600_000 })).acquire('migration'));
      await attends.reached;
      return { client, granted };
    };
    const [dead, paused, alive] = [await enqueue(), await enqueue(), await enqueue()];
    await Promise.all([dead.client.kill(), paused.client.pause(), dying.kill()]);
    const lock = await within(cluster, 20_000, 'a dead waiter has the lock', alive.granted);
    await paused.client.recover();
    await lock.release(patient);
    await within(cluster, 20_000, 'a waiter was dropped', paused.granted);
  },
};

export const shardedOneMoment = onShards(oneMoment);
export const shardedLoserWins = onShards(loserWins);
export const shardedPutPassesQueue = onShards(putPassesQueue);
export const shardedClaimsEnd = onShards(claimsEnd);
export const shardedDeadWaiters = onShards(deadWaiters);
