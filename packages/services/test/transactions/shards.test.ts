// @module-tag slow
/** Leases and recovery of transactions over several shards. */
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { commandKind, type Unfinished } from '../../src/format/message.ts';
import { Kv, serviceStateMachines, servicesGroupName } from '../../src/index.ts';
import { codeOf, take } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { Hold, intercepted, keyIn } from '../intercept.ts';

function onShards(run: (kv: Kv, cluster: WorkloadCluster) => Promise<void>): () => Promise<void> {
  const tuning = { snapshotEveryBytes: 2 ** 28, segmentBytes: 2 ** 24 };
  return async () => {
    await simulateCluster(
      { seed: 1, faults: false, stateMachines: serviceStateMachines, tuning },
      async (cluster) => run(await Kv.open(cluster, { shards: 3, replicas: 1 }), cluster),
    );
  };
}

test.each([
  ['the home shard', 0],
  ['another shard', 1],
])('a transaction writes nothing if the lease of a key in %s is revoked before the decision', (_, at) =>
  onShards(async (kv, cluster) => {
    const hold = new Hold();
    const held = await Kv.open(intercepted(cluster, ([kind]) => kind === commandKind.decide && hold.pass()));
    const leases = [await held.lease(), await held.lease()];
    const outcome = codeOf(
      held.transact((t) => {
        for (const [shard, lease] of leases.entries()) t.put(keyIn(kv, shard, `${shard}`), 1, { lease });
        t.put(keyIn(kv, 2), 1);
      }),
    );
    await hold.reached;
    await leases[at]?.revoke();
    hold.release();
    expect([await outcome, await take(kv.list(''))]).toEqual(['ERR_LEASE_EXPIRED', []]);
  })(),
);

test(
  'a transaction writes nothing if one shard has lost the lease while another was still to prepare',
  onShards(async (kv, cluster) => {
    const hold = new Hold();
    const held = await Kv.open(
      intercepted(cluster, ([kind], shard) => kind === commandKind.prepare && shard === 2 && hold.pass()),
    );
    const lease = await held.lease({ ttlMs: 1_000 });
    const outcome = codeOf(
      held.transact((t) => {
        t.put(keyIn(kv, 0, 'a'), 1);
        t.put(keyIn(kv, 1), 1, { lease });
        t.put(keyIn(kv, 2), 1);
      }),
    );
    await hold.reached;
    await cluster.sleep(50);
    const link = { from: 'app', to: await cluster.leader(`${servicesGroupName}-1`) };
    await cluster.faults.link({ ...link, partitioned: true });
    while (!lease.signal.aborted) await cluster.sleep(5);
    hold.release();
    await cluster.faults.heal();
    expect([await outcome, await take(kv.list(''))]).toEqual(['ERR_LEASE_EXPIRED', []]);
  }),
);

/** Leaves `count` transactions prepared in two shards, and kills their client. */
async function abandon(cluster: WorkloadCluster, count: number, shards: readonly number[]): Promise<void> {
  const name = `dying-${shards.join('-')}`;
  let prepared = 0;
  const kv = await Kv.open(
    intercepted(cluster.addClient(name), ([kind]) => {
      if (kind !== commandKind.decide) return undefined;
      prepared += 1;
      return new Hold().pass();
    }),
  );
  for (const at of range(count))
    void codeOf(
      kv.transact((t) => shards.map((shard, place) => t.put(keyIn(kv, shard, `${name}/${place}/${at}`), 1))),
    );
  while (prepared < count) await cluster.sleep(10);
  await cluster.faults.kill(name);
}

async function unfinishedIn(cluster: WorkloadCluster, shard: number): Promise<number> {
  const group = await cluster.openGroup(`${servicesGroupName}-${shard}`, { stateMachine: servicesGroupName });
  return ((await group.query(['unfinished'])) as Unfinished).count;
}

test(
  'a sweep ends a backlog of abandoned transactions without pausing',
  onShards(async (_, cluster) => {
    await abandon(cluster, 1_000, [0, 1]);
    await cluster.sleep(5_000);
    expect([await unfinishedIn(cluster, 0), await unfinishedIn(cluster, 1)]).toEqual([0, 0]);
  }),
);

test(
  'a call that meets one transaction of a backlog starts a sweep, also in an idle client',
  onShards(async (kv, cluster) => {
    await cluster.sleep(5_000);
    await abandon(cluster, 600, [0, 1]);
    await cluster.sleep(3_000);
    expect(await unfinishedIn(cluster, 0)).toBe(600);
    expect(await take(kv.list('', { timeoutMs: 500 }))).toEqual([]);
  }),
);

test(
  'transactions whose home is down do not keep a sweep from the later ones',
  onShards(async (_, cluster) => {
    await abandon(cluster, 300, [0, 1, 2]);
    await abandon(cluster, 10, [2, 1]);
    await cluster.faults.kill(await cluster.leader(`${servicesGroupName}-0`));
    await cluster.sleep(20_000);
    expect([await unfinishedIn(cluster, 1), await unfinishedIn(cluster, 2)]).toEqual([300, 300]);
  }),
);
