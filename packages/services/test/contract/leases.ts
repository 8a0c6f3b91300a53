/** The contract of leases. */
import assert from 'node:assert/strict';
import type { GroupSource } from '@quorate/cluster';
import { Kv, type Lease } from '@quorate/services';
import { expect } from 'vitest';
import {
  begun,
  deposeLeader,
  killLeader,
  next,
  range,
  replaceLeaders,
  sleep,
  whileCutOff,
  within,
} from './steps.ts';
import { type ContractTest, patient, type TestCluster } from './test-cluster.ts';

interface Held {
  readonly kv: Kv;
  readonly lease: Lease;
}

async function putWithLease(holder: GroupSource, ttlMs: number): Promise<Held> {
  const kv = await Kv.open(holder, patient);
  const lease = await kv.lease({ ...patient, ttlMs });
  await kv.put('alive', true, { ...patient, lease });
  return { kv, lease };
}

async function assertLasts({ kv, lease }: Held): Promise<void> {
  assert(await kv.get('alive', patient), 'a lease that was renewed has ended');
  assert(!lease.signal.aborted, `the holder gave up: ${lease.signal.reason}`);
}

/** Watches the key of the lease, and sends no command. */
async function watchEnd(
  cluster: TestCluster,
  observer: GroupSource,
): Promise<{ readonly atMs: Promise<number> }> {
  const watch = (await Kv.open(observer, patient)).watch('alive', { initial: true });
  await next(watch);
  const deleted = within(cluster, 15_000, 'the lease did not end', next(watch));
  return { atMs: begun(deleted.then(() => cluster.clock.nowMs())) };
}

export const outlivesLeaders: ContractTest = {
  name: 'a lease that is renewed outlives ten leaders and leaps of the wall clock',
  async run(cluster) {
    const held = await putWithLease(cluster.addClient(), 6_000);
    for (const round of range(10)) {
      if (round === 1) await cluster.leapWallClocks();
      await (round % 4 === 2 ? killLeader(cluster) : deposeLeader(cluster));
      await sleep(cluster, 400);
      await assertLasts(held);
    }
  },
};

export const deadHolder: ContractTest = {
  name: 'the lease of a dead holder ends within its ttl, the time without a leader, and a second',
  simulation: { calm: ['weather', 'clocks'] },
  async run(cluster) {
    const holder = cluster.addClient();
    await replaceLeaders(cluster);
    const askedAtMs = cluster.clock.nowMs();
    await putWithLease(holder, 2_000);
    const end = await watchEnd(cluster, cluster.addClient());
    await holder.kill();
    const killedAtMs = cluster.clock.nowMs();
    await sleep(cluster, 1_000 + cluster.random.below(900));
    const leaderlessMs = await killLeader(cluster);
    expect((await end.atMs) - askedAtMs, 'it ended early').toBeGreaterThanOrEqual(2_000);
    expect((await end.atMs) - killedAtMs, 'it ended late').toBeLessThanOrEqual(2_000 + leaderlessMs + 1_000);
  },
};

export const idleGroups: ContractTest = {
  name: 'two idle groups end the leases of their only holder in time',
  simulation: { calm: ['weather', 'clocks'] },
  async run(cluster) {
    const inBothGroups = (source: GroupSource): GroupSource[] => [
      source,
      {
        clock: source.clock,
        stopped: source.stopped,
        members: () => source.members(),
        openGroup: (_, options) => source.openGroup('second', options),
      },
    ];
    const holder = cluster.addClient();
    await replaceLeaders(cluster);
    for (const source of inBothGroups(holder)) {
      const { kv } = await putWithLease(source, 5_000);
      // This waits for the upgrade of the new group. On etcd, an instance that dies during it blocks the group for 30 s.
      await kv.count('', patient);
    }
    const ends = await Promise.all(
      inBothGroups(cluster.addClient()).map((source) => watchEnd(cluster, source)),
    );
    await holder.kill();
    const killedAtMs = cluster.clock.nowMs();
    for (const { atMs } of ends)
      expect((await atMs) - killedAtMs, 'it ended late').toBeLessThanOrEqual(6_000);
  },
};

export const deposedLeader: ContractTest = {
  name: 'a deposed leader whose disk hangs beyond the ttl ends no lease',
  async run(cluster) {
    await replaceLeaders(cluster);
    const held = await putWithLease(cluster.addClient(), 5_000);
    const deposed = await cluster.leader();
    cluster.faults.disk(deposed, { hang: true });
    await whileCutOff(cluster, deposed, () => sleep(cluster, 6_500));
    cluster.faults.disk(deposed, {});
    await sleep(cluster, 500);
    await assertLasts(held);
  },
};

export const holderGivesUpFirst: ContractTest = {
  name: 'the signal of a holder that is cut off aborts before its lease ends',
  async run(cluster) {
    const holder = cluster.addClient();
    await replaceLeaders(cluster);
    const { signal } = (await putWithLease(holder, 2_000)).lease;
    const end = await watchEnd(cluster, cluster.addClient());
    await holder.mute();
    await end.atMs;
    assert(signal.aborted, 'the lease ended before its signal aborted');
    expect(signal.reason).toMatchObject({ code: 'ERR_LEASE_EXPIRED' });
  },
};
