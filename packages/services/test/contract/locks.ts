/** The contract of locks. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AcquireOptions, Fence, Kv, type Lock, Locks } from '@quorate/services';
import { expect } from 'vitest';
import { countsOfLeader } from './counting-machine.ts';
import {
  begun,
  killLeader,
  outcomeOf,
  range,
  repeatUnderFaults,
  replaceLeaders,
  sleep,
  tolerate,
  within,
} from './steps.ts';
import { type ContractTest, chaos, patient, type TestClient, type TestCluster } from './test-cluster.ts';

const name = 'invoices';

interface User {
  readonly client: TestClient;
  readonly locks: Locks;
}

/** By default its lease outlasts the test, so that no expiry hides a request that was left behind. */
async function addUser(cluster: TestCluster, ttlMs = 600_000): Promise<User> {
  const client = cluster.addClient();
  return { client, locks: await Locks.open(client, { ...patient, ttlMs }) };
}

/** Resolves when the request stands in the queue. */
async function enqueue(
  { locks }: User,
  options: AcquireOptions = {},
): Promise<{ readonly granted: Promise<Lock> }> {
  const granted = begun(locks.acquire(name, options));
  // It is sent together with the request, and answered at once.
  expect(await locks.tryAcquire(name, patient)).toBeUndefined();
  return { granted };
}

async function assertNoOrphan(cluster: TestCluster): Promise<void> {
  const { locks } = await addUser(cluster);
  await within(cluster, 5_000, 'an orphan holds the lock', locks.acquire(name));
}

export const pausedHolder: ContractTest = {
  name: 'a holder that was paused beyond its ttl cannot write',
  async run(cluster) {
    const [paused, other] = [await addUser(cluster, 2_000), await addUser(cluster)];
    const [kvOfPaused, kv] = [await Kv.open(paused.client, patient), await Kv.open(other.client, patient)];
    const stale = await paused.locks.acquire(name);
    await paused.client.pause();
    const [lock] = await Promise.all([other.locks.acquire(name), replaceLeaders(cluster)]);
    await kv.put('last', 'new', { ...patient, lock });
    const fence = new Fence();
    fence.check(name, lock.token);

    await paused.client.recover();
    expect(stale.signal.aborted).toBe(true);
    const guarded = { ...patient, lock: stale };
    const writes = [
      kvOfPaused.put('last', 'old', guarded),
      kvOfPaused.delete('last', guarded),
      kvOfPaused.transact((t) => t.put('last', 'old'), guarded),
    ];
    for (const outcome of await Promise.all(writes.map(outcomeOf)))
      expect(outcome, 'a write with the old token').toBe('ERR_LEASE_EXPIRED');
    expect(() => fence.check(name, stale.token)).toThrow('older');
    expect(await kv.get('last', patient)).toMatchObject({ value: 'new' });
  },
};

export const expiredWaiter: ContractTest = {
  name: 'a waiter whose lease ends in the queue fails, and the next one is granted',
  async run(cluster) {
    const held = await (await addUser(cluster)).locks.acquire(name);
    const expiring = await addUser(cluster, 2_000);
    await expiring.locks.acquire('sign of life');
    const first = await enqueue(expiring);
    await expiring.client.mute();
    const other = await addUser(cluster);
    const second = await enqueue(other);
    await Promise.all([other.locks.acquire('sign of life'), replaceLeaders(cluster)]);
    await expiring.client.recover();
    await held.release(patient);
    await within(cluster, 5_000, 'the next waiter was not granted', second.granted);
    expect(await outcomeOf(first.granted)).toBe('ERR_LEASE_EXPIRED');
  },
};

export const lostReply: ContractTest = {
  name: 'an acquire whose reply is lost finds its own request',
  async run(cluster) {
    const { client, locks } = await addUser(cluster);
    await locks.acquire('takes the lease');
    const leader = await cluster.leader();
    await client.deafen();
    const granted = begun(locks.acquire(name));
    await sleep(cluster, 300);
    // Without its session the client cannot be told the first result again.
    await cluster.leapWallClocks();
    await cluster.faults.kill(leader);
    await client.recover();
    await cluster.faults.restart(leader);
    const lock = await within(cluster, 10_000, 'it waits behind itself', granted);
    await replaceLeaders(cluster);
    await lock.release(patient);
    await assertNoOrphan(cluster);
  },
};

export const oneWakeUp: ContractTest = {
  name: '200 waiters cost one wake-up a release and are granted in order, also under the next leader',
  countsQueries: true,
  async run(cluster) {
    const { client, locks } = await addUser(cluster);
    let held = await locks.acquire(name);
    // Each has a lease of its own, since the waiters of one lease share their query.
    const openWithLease = async (): Promise<Locks> => {
      const own = await Locks.open(client, { ...patient, ttlMs: 600_000 });
      await own.tryAcquire(name, patient);
      return own;
    };
    const rivals = await Promise.all(range(200).map(openWithLease));
    const waiters = rivals.map((rival) => begun(rival.acquire(name)));
    const releaseHundred = async (): Promise<void> => {
      while ((await countsOfLeader(client)).leases < waiters.length) await sleep(cluster, 20);
      const costs: number[] = [];
      let before = await countsOfLeader(client);
      for (const granted of waiters.splice(0, 100)) {
        await held.release(patient);
        held = await within(cluster, 5_000, 'a waiter was overtaken', granted);
        const after = await countsOfLeader(client);
        costs.push(after.evaluations - before.evaluations);
        before = after;
      }
      // All waiters ask anew every ten seconds, which may fall into one release or two.
      const others = costs.filter((cost) => cost !== 1);
      assert(others.length <= 2, `releases cost ${others.slice(0, 5).join(', ')} evaluations`);
    };
    await releaseHundred();
    await killLeader(cluster);
    await releaseHundred();
  },
};

export const writerNotStarved: ContractTest = {
  name: 'readers share a lock, and none overtakes a writer that waits',
  async run(cluster) {
    const shared = { ...patient, mode: 'shared' } as const;
    const readers = await Promise.all(
      range(2).map(async () => (await addUser(cluster)).locks.acquire(name, shared)),
    );
    const writer = await enqueue(await addUser(cluster));
    const late = await addUser(cluster);
    const lateReaders = [await enqueue(late, shared), await enqueue(late, shared)];
    const events: string[] = [];
    const grants = [writer, ...lateReaders].map(({ granted }, at) =>
      begun(granted.then(() => events.push(at === 0 ? 'writer' : 'reader'))),
    );
    for (const reader of readers) {
      if (reader === readers.at(-1)) await replaceLeaders(cluster);
      expect(events, 'granted out of turn').toEqual([]);
      await reader.release(patient);
    }
    const written = await writer.granted;
    await cluster.leader();
    expect(events, 'granted out of turn').toEqual(['writer']);
    await written.release(patient);
    await within(cluster, 5_000, 'the readers do not share', Promise.all(grants));
  },
};

export const abortedAcquire: ContractTest = {
  name: 'an acquire that is aborted or times out leaves no orphan',
  async run(cluster) {
    const held = await (await addUser(cluster)).locks.acquire(name);
    const user = await addUser(cluster);
    const aborting = new AbortController();
    const { signal } = aborting;
    const queued = await enqueue(user, { signal });
    expect(await outcomeOf(user.locks.acquire(name, { timeoutMs: 1_500 }))).toBe('ERR_LOCK_HELD');
    // The abort meets one request that is granted before the cluster hears of it, and one that has not arrived.
    await user.client.mute();
    const unsent = outcomeOf(user.locks.acquire(name, { signal }));
    await cluster.leader();
    aborting.abort();
    expect([await outcomeOf(queued.granted), await unsent]).toEqual(['ERR_ABORTED', 'ERR_ABORTED']);
    await held.release(patient);
    await user.client.recover();
    await replaceLeaders(cluster);
    await assertNoOrphan(cluster);
  },
};

export const tokensGrow: ContractTest = {
  name: 'tokens grow over new leaders, restarts of all nodes and changes of algorithm',
  async run(cluster) {
    const { locks } = await addUser(cluster);
    const restartAll = async (): Promise<void> => {
      await Promise.all(cluster.nodes.map((node) => cluster.faults.kill(node)));
      await Promise.all(cluster.nodes.map((node) => cluster.faults.restart(node)));
    };
    let last = await locks.using(name, ({ token }) => token);
    for (const change of [replaceLeaders, cluster.swapAlgorithm, restartAll, cluster.swapAlgorithm]) {
      await change(cluster);
      for (const _ of range(5)) {
        const token = await locks.using(name, (lock) => lock.token);
        expect(token, 'a token did not grow').toBeGreaterThan(last);
        last = token;
      }
    }
  },
};

export const exclusion: ContractTest = {
  name: 'a lock is granted only after the signal of the former holder has aborted',
  simulation: chaos,
  async run(cluster) {
    const users = await Promise.all(range(3).map(() => addUser(cluster, 2_000)));
    let former = { token: 0, signal: AbortSignal.abort() };
    let grants = 0;
    const hold = async ({ client, locks }: User): Promise<void> => {
      let lock: Lock | undefined;
      while (lock === undefined) lock = await locks.acquire(name).catch(tolerate('ERR_LEASE_EXPIRED'));
      const { token, signal } = lock;
      assert(former.signal.aborted, 'two hold the lock');
      expect(token, 'a token did not grow').toBeGreaterThan(former.token);
      former = { token, signal };
      if (++grants % 10 === 3 && !signal.aborted) {
        await Promise.all([once(signal, 'abort'), client.mute()]);
        await client.recover();
      } else await sleep(cluster, cluster.random.below(50));
      await lock.release(patient);
    };
    await repeatUnderFaults(
      cluster,
      4,
      users.map((user) => () => hold(user)),
    );
  },
};
