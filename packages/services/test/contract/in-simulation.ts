/** Runs a test of the contract on a simulated cluster. */
import { servicesGroupName } from '@quorate/services';
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { commandKind } from '../../src/format/message.ts';
import counting, { countsOfLeader, openServicesGroup } from './counting-machine.ts';
import {
  type ContractTest,
  otherAlgorithm,
  patient,
  type TestClient,
  type TestCluster,
} from './test-cluster.ts';

export async function runInSimulation(test: ContractTest, algorithm: string, seed: number): Promise<void> {
  const tuning = test.isLarge
    ? { snapshotEveryBytes: 2 ** 20, snapshotChunkBytes: 2 ** 18, segmentBytes: 2 ** 20 }
    : {};
  const stateMachines = { [servicesGroupName]: counting };
  await simulateCluster(
    {
      algorithm,
      seed,
      nodes: test.nodes ?? 3,
      stateMachines,
      tuning,
      faults: [],
      calm: ['weather'],
      ...test.simulation,
    },
    (cluster) => test.run(testClusterOf(cluster, algorithm)),
  );
}

function testClusterOf(cluster: WorkloadCluster, firstAlgorithm: string): TestCluster {
  const { nodes, faults, clock, random } = cluster;
  let algorithm = firstAlgorithm;
  let clients = 0;
  return {
    isSimulated: true,
    nodes,
    faults,
    clock,
    random,
    addClient: () => addClient(cluster, `client-${++clients}`),
    async leader() {
      await countsOfLeader(cluster);
      return cluster.leader(servicesGroupName);
    },
    setMembers: (members) => cluster.reconfigure({ members }, patient),
    swapAlgorithm() {
      algorithm = otherAlgorithm(algorithm);
      return cluster.reconfigure({ algorithm }, patient);
    },
    async leapWallClocks() {
      const group = await openServicesGroup(cluster);
      for (const node of nodes) faults.jumpClock(node, 2 * 3_600_000);
      // Idle sessions expire when a new one is opened, which its first command does.
      await group.session().propose([commandKind.revoke, 0], patient);
    },
  };
}

function addClient(cluster: WorkloadCluster, name: string): TestClient {
  const { faults } = cluster;
  return Object.assign(cluster.addClient(name), {
    pause: () => faults.pause(name),
    kill: () => faults.kill(name),
    mute: () => faults.isolate(name, 'out'),
    deafen: () => faults.isolate(name, 'in'),
    async recover() {
      await faults.resume(name);
      for (const node of cluster.nodes) {
        await faults.link({ from: name, to: node, partitioned: false });
        await faults.link({ from: node, to: name, partitioned: false });
      }
    },
  });
}
