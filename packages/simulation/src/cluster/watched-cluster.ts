/** Assembles a simulated cluster with the injector of its faults and the watch over its invariants. */
import type { Circumstances } from './circumstances.ts';
import { FaultInjector, type FaultInjectorPorts } from './fault-injector.ts';
import { SafetyWatch } from './safety-watch.ts';
import { SimulatedCluster, type SimulatedClusterOptions } from './simulated-cluster.ts';

export interface WatchedClusterOptions extends Omit<SimulatedClusterOptions, 'latency' | 'tellsOfExits'> {
  readonly circumstances: Pick<Circumstances, 'datasyncMs' | 'tellsOfExits'>;
  readonly faults: Omit<FaultInjectorPorts, 'cluster' | 'time' | 'leader'>;
  /** The group whose leader the strikes aim at. */
  readonly struckGroup: () => number;
}

export interface WatchedCluster {
  readonly cluster: SimulatedCluster;
  readonly injector: FaultInjector;
  readonly safety: SafetyWatch;
}

/** `options.failed` is called only for failures that no injected fault explains. */
export function watchedCluster(options: WatchedClusterOptions): WatchedCluster {
  const { time, circumstances, faults, struckGroup, failed } = options;
  const cluster = new SimulatedCluster({
    ...options,
    latency: { writeMs: [0.01, 0.1], datasyncMs: circumstances.datasyncMs, slowRate: 0.01 },
    tellsOfExits: circumstances.tellsOfExits,
    failed: (node, error) => {
      if (!injector.explains(node, error)) failed(node, error);
    },
  });
  cluster.network.setNetworkConditions(faults.networkConditions);
  const leader = () => cluster.leader(struckGroup());
  const injector: FaultInjector = new FaultInjector({ ...faults, cluster, time, leader });
  const safety = new SafetyWatch(cluster, ({ node }, group) => {
    if (group === struckGroup()) injector.leaderSeen(node);
  });
  return { cluster, injector, safety };
}
