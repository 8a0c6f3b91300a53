/**
 * Starts a cluster, puts it under load, strikes it with faults meanwhile, and stops it.
 */
import type { Cluster, ClusterStorage } from '@quorate/consensus';
import { seededRandom, systemClock } from '@quorate/core';
import { withStarted } from '../cleanup.ts';
import { injectFaults, type StruckFault, scheduleFaults } from '../faults/inject.ts';
import { closedLoop, openLoop } from '../load/loops.ts';
import type { Meter } from '../load/workload.ts';
import { type MeasuredLoad, measureLoad } from '../measurement/measure-load.ts';
import type { OpenWorkload } from '../workloads/kind.ts';
import { workloadNamed } from '../workloads/kinds.ts';
import { type EndedLoad, withWorkload } from '../workloads/with-workload.ts';
import { MemberProcesses } from './member-processes.ts';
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
  const { algorithm, nodes, processes = 1 } = plan;
  const load = (members?: MemberProcesses): Promise<LoadedCluster> =>
    withWorkload(
      workloadNamed(plan.workload),
      settingsOf(plan),
      { algorithm, nodes, storage },
      (cluster, workload) => {
        onBegin();
        return loadWithFaults(plan, { cluster, members }, workload);
      },
      members && ((options) => members.start(options)),
    );
  if (processes === 1) return load();
  return withStarted(Promise.resolve(new MemberProcesses()), (members) => members.stop(), load);
}

/** At this part of a run a migration begins: shortly before a single fault strikes. */
const migratesAt = 0.3;

async function loadWithFaults(
  plan: RunPlan,
  { cluster, members }: { readonly cluster: Cluster; readonly members: MemberProcesses | undefined },
  { group, load: { operations }, migration }: OpenWorkload,
): Promise<Pick<LoadedCluster, 'load' | 'struck'>> {
  const { ratePerSecond, clients, warmUpMs, durationMs } = plan;
  const clock = systemClock;
  const ended = new AbortController();
  let injection: Promise<StruckFault[]> = Promise.resolve([]);
  let moving: Promise<void> | undefined;
  const onBegin = (beganMs: number): void => {
    moving = migration?.run(migratesAt * durationMs);
    injection = injectFaults({
      cluster: { faults: (members ?? cluster).faults, processes: members, status: () => group.status() },
      members: () => cluster.status().members,
      schedule: scheduleFaults(plan.faults, durationMs),
      isDurable: plan.storage === 'disk',
      random: seededRandom(plan.seed).fork('faults'),
      clock,
      beganMs,
      signal: ended.signal,
    });
    // An error is thrown when the load has ended, below. Until then nobody waits for it.
    void Promise.allSettled([injection, moving]);
  };
  const drive = (meter: Meter, timeIsUp: AbortSignal): Promise<void> => {
    // The load goes on for as long as shards move.
    const stop = new AbortController();
    timeIsUp.addEventListener('abort', () => void Promise.allSettled([moving]).then(() => stop.abort()));
    const loop = {
      workload: operations,
      meter: migration?.metering(meter) ?? meter,
      clock,
      signal: stop.signal,
    };
    if (ratePerSecond === undefined) return closedLoop({ ...loop, clients });
    return openLoop({ ...loop, ratePerSecond, outstandingMax: clients });
  };
  const load = await measureLoad({ drive, warmUpMs, durationMs, clock, onBegin });
  ended.abort();
  await moving;
  return { load, struck: await injection };
}
