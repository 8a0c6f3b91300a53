// @module-tag slow
/** The contract in a `World`, and on real threads and disks. There its tests mostly wait, so clusters run side by side. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { inWorld } from '../../../cluster/test/platforms/both-platforms.ts';
import { startCluster, temporaryDirectory } from '../../../cluster/test/running-cluster.ts';
import { isInCi } from '../../../core/test/ci-sample.ts';
import { contract } from './contract.ts';
import { deadHolder } from './leases.ts';
import { failover } from './names.ts';
import { runOnThreads } from './on-threads.ts';
import { oldMap } from './shards.ts';
import type { ContractTest } from './test-cluster.ts';

function oneAfterTheOther(
  tests: readonly ContractTest[],
  algorithm: string,
  snapshotEveryBytes: number,
): void {
  let directory: string;
  let cluster: Cluster;
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'quorate-contract-'));
    cluster = await Cluster.start({
      algorithm,
      nodes: tests[0]?.nodes ?? 3,
      snapshotEveryBytes,
      segmentBytes: 2 ** 20,
      storage: { directory },
    });
  });
  afterAll(async () => {
    await cluster?.stop();
    await rm(directory, { recursive: true });
  });
  for (const one of tests)
    test(`${one.name} (real)`, { concurrent: false }, () => runOnThreads(one, cluster));
}

const clusters = ['raft', 'multi-paxos', 'raft', 'multi-paxos'];
const heavy = contract.filter(({ isLarge, countsQueries }) => isLarge || countsQueries);
const changingMembers = contract.filter(({ nodes }) => nodes !== undefined);
const light = contract.filter((one) => !heavy.includes(one) && !changingMembers.includes(one));

for (const tests of [light, heavy, changingMembers])
  for (const [at, one] of tests.entries()) {
    // A World cannot load the counting state machine, which is TypeScript.
    if (one.countsQueries) continue;
    const options = {
      algorithm: clusters[at % clusters.length] as string,
      nodes: one.nodes ?? 3,
      snapshotEveryBytes: one.isLarge ? 2 ** 20 : 16 * 1024,
      segmentBytes: 2 ** 20,
    };
    const start = () => startCluster({ ...options, storage: { directory: temporaryDirectory() } });
    test(`${one.name} (simulated)`, () => inWorld(async () => runOnThreads(one, await start())));
  }

if (isInCi) {
  // Keys, watches, transactions and locks run on real threads in `every-way.threads.test.ts`.
  const counting = contract.filter(({ countsQueries }) => countsQueries);
  describe('raft', () => oneAfterTheOther([deadHolder, failover, ...counting], 'raft', 2 ** 20));
  describe('multi-paxos', () => oneAfterTheOther([oldMap], 'multi-paxos', 16 * 1024));
} else {
  for (const [at, algorithm] of clusters.entries()) {
    const share = light.filter((_, place) => place % clusters.length === at);
    describe.concurrent(`cluster ${at + 1}, ${algorithm}`, () =>
      oneAfterTheOther(share, algorithm, 16 * 1024));
  }

  // Afterwards, because they would delay the renewals of the others.
  describe('alone, raft', () => oneAfterTheOther(heavy, 'raft', 2 ** 20));

  for (const [at, one] of changingMembers.entries()) {
    const algorithm = clusters[at % clusters.length] as string;
    describe(`a cluster of its own, ${algorithm}`, () => oneAfterTheOther([one], algorithm, 16 * 1024));
  }
}
