/** Runs a promise of the keys on a simulated cluster, with or without shards. */
import { Kv, serviceStateMachines } from '@quorate/services';
import { type ClusterSimulationOptions, simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { patient } from '../contract/test-cluster.ts';

export interface Rig {
  readonly cluster: WorkloadCluster;
  readonly kv: Kv;
  /** The name of the group that holds the key. */
  groupOf(key: string): string;
  /** Sets the wall clocks of all nodes. */
  jumpClocks(byMs: number): void;
}

export interface KeysTest {
  /** What has to hold. */
  readonly name: string;
  readonly simulation?: Pick<ClusterSimulationOptions, 'faults' | 'calm'>;
  run(rig: Rig): Promise<void>;
}

export interface Setting {
  readonly algorithm: string;
  readonly shards: number;
  readonly seed: number;
}

export async function runKeysTest(test: KeysTest, { algorithm, shards, seed }: Setting): Promise<void> {
  const options: ClusterSimulationOptions = {
    algorithm,
    seed,
    stateMachines: serviceStateMachines,
    tuning: { snapshotEveryBytes: 2 ** 16, snapshotChunkBytes: 2 ** 16, segmentBytes: 2 ** 18 },
    faults: false,
    ...test.simulation,
  };
  await simulateCluster(options, async (cluster) => {
    await using kv = await Kv.open(cluster, { shards, ...patient });
    // It waits until version 2 is in force in every shard.
    await kv.count('', patient);
    await test.run({
      cluster,
      kv,
      groupOf: (key) => `quorate-services${shards === 1 ? '' : `-${kv.shardOf(key)}`}`,
      jumpClocks(byMs) {
        for (const node of cluster.nodes) cluster.faults.jumpClock(node, byMs);
      },
    });
  });
}
