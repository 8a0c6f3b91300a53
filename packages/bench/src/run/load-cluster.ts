/**
 * Starts a cluster, puts it under load, strikes it with faults meanwhile, and stops it.
 */
import type { Cluster, ClusterStorage } from '@quorate/consensus';
import { seededRandom, systemClock } from '@quorate/core';
import { injectFaults, type StruckFault, scheduleFaults } from '../faults/inject.ts';
import { closedLoop, openLoop } from '../load/loops.ts';
import type { Meter } from '../load/workload.ts';
import { type MeasuredLoad, measureLoad, warmUpMsDefault } from '../measurement/measure-load.ts';
import type { OpenWorkload } from '../workloads/kind.ts';
import { workloadNamed } from '../workloads/kinds.ts';
import { type EndedLoad, withWorkload } from '../workloads/with-workload.ts';
import { type RunPlan, settingsOf } from './plan.ts';

export interface LoadedCluster extends EndedLoad {
  readonly load: MeasuredLoad;
  readonly struck: readonly StruckFault[];
}

/**
 * @param onBegin called when the load starts, warm-up included
 * @throws CodedError whatever keeps the cluster from starting, or a fault from being carried out
 */
export async function loadCluster(
  plan: RunPlan,
  storage: 'memory' | ClusterStorage,
  onBegin: () => void,
): Promise<LoadedCluster> {
  const { algorithm, nodes } = plan;
  return withWorkload(
    workloadNamed(plan.workload),
    settingsOf(plan),
    { algorithm, nodes, storage },
    (cluster, workload) => {
      onBegin();
      return loadWithFaults(plan, cluster, workload);
    },
  );
}

async function loadWithFaults(
  plan: RunPlan,
  { faults }: Cluster,
  { group, load: { operations } }: OpenWorkload,
): Promise<Pick<LoadedCluster, 'load' | 'struck'>> {
  const { ratePerSecond, clients, durationMs } = plan;
  const clock = systemClock;
  const ended = new AbortController();
  let injection: Promise<StruckFault[]> = Promise.resolve([]);
  const inject = (beganMs: number): void => {
    injection = injectFaults({
      cluster: { faults, status: () => group.status() },
      schedule: scheduleFaults(plan.faults, durationMs),
      isDurable: plan.storage === 'disk',
      random: seededRandom(plan.seed).fork('faults'),
      clock,
      beganMs,
      signal: ended.signal,
    });
    // An error is thrown when the load has ended, below. Until then nobody waits for it.
    injection.catch(() => undefined);
  };
  const drive = (meter: Meter, signal: AbortSignal): Promise<void> => {
    const loop = { workload: operations, meter, clock, signal };
    if (ratePerSecond === undefined) return closedLoop({ ...loop, clients });
    return openLoop({ ...loop, ratePerSecond, outstandingMax: clients });
  };
  const load = await measureLoad({ drive, warmUpMs: warmUpMsDefault, durationMs, clock, onBegin: inject });
  ended.abort();
  return { load, struck: await injection };
}
