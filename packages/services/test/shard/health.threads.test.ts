// @module-tag slow
/** Shards that lack replicas, as the owner of a shared directory and a guest that only watches report them. */
import { observerOf } from '@quorate/cluster/monitoring/observer';
import { Kv } from '@quorate/services';
import { expect } from 'vitest';
import { test } from '../../../cluster/test/platforms/both-platforms.ts';
import { untilPasses } from '../../../cluster/test/platforms/waiting.ts';
import { connectCluster, startCluster, temporaryDirectory } from '../../../cluster/test/running-cluster.ts';

const patient = { timeoutMs: 60_000 };

test('a shard with fewer members than its replicas is a problem until it is rebalanced', async () => {
  const directory = temporaryDirectory();
  await using owner = await startCluster({
    nodes: 3,
    segmentBytes: 2 ** 20,
    storage: { directory, shared: true },
  });
  await using guest = await connectCluster({ directory, ...patient });
  observerOf(guest).retireController();
  const allReport = async (health: object): Promise<void> => {
    for (const cluster of [owner, guest])
      await untilPasses(async () => expect(await cluster.health(patient)).toEqual(health), patient.timeoutMs);
  };
  await using kv = await Kv.open(owner, { shards: 2, lostAfterMs: 3_600_000, ...patient });
  const shard = await owner.openGroup('quorate-services-1', { stateMachine: 'quorate-services', ...patient });
  await shard.reconfigure({ members: ['a'] }, patient);
  await allReport({
    status: 'degraded',
    problems: ['1 shard is missing replicas'],
    failuresTolerated: 0,
    missingCopies: 2,
  });
  await kv.rebalance(patient);
  await allReport({ status: 'ok', problems: [], failuresTolerated: 1 });
});
