/** `AvailableKv` on a simulated cluster, by default without faults of the seed. */
import { AvailableKv, availableActor, availableActorName, serviceStateMachines } from '@quorate/services';
import { type ClusterSimulationOptions, simulateCluster, type WorkloadCluster } from '@quorate/simulation';

export function simulated(
  run: (setting: { cluster: WorkloadCluster; available: AvailableKv }) => Promise<void>,
  options: Partial<ClusterSimulationOptions> = {},
): ReturnType<typeof simulateCluster> {
  const modules = { stateMachines: serviceStateMachines, actors: { [availableActorName]: availableActor } };
  return simulateCluster({ seed: 1, faults: false, ...modules, ...options }, async (cluster) => {
    await using available = await AvailableKv.open(cluster);
    await run({ cluster, available });
  });
}
