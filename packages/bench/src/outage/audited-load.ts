/**
 * Puts a cluster under a steady load of writes while it loses its leader or changes its algorithm, and accounts for
 * every write afterwards.
 *
 * Many clients write in a closed loop, and a few slow readers beside them see what was written. In the end the
 * workload gives its verdict.
 */
import { join } from 'node:path';
import type { Cluster, ClusterOptions } from '@quorate/consensus';
import { type Clock, systemClock } from '@quorate/core';
import { withTemporaryDirectory } from '../cleanup.ts';
import { closedLoop, pacedReaders } from '../load/loops.ts';
import { warmUpMsDefault } from '../measurement/measure-load.ts';
import type { LoadedGroup, OpenWorkload } from '../workloads/kind.ts';
import { workloadDefault, workloadNamed } from '../workloads/kinds.ts';
import { withWorkload } from '../workloads/with-workload.ts';
import type { AccountedLoad } from './account.ts';
import { AckWatch } from './ack-watch.ts';

/** The load, which is always the same. */
export const steadyLoad = {
  nodes: 3,
  storage: 'disk',
  payloadBytes: 16,
  keys: 1_000,
  reads: 0,
  consistency: 'linearizable',
  /** Share of the writes that compare and set. */
  compareAndSets: 0.1,
  readers: 4,
  readPauseMs: 5,
  timeoutMs: 5_000,
} as const;

interface LoadSettings {
  readonly workload: string;
  readonly cluster: Pick<ClusterOptions, 'algorithm' | 'electionTimeoutMs' | 'heartbeatMs' | 'peerDownHints'>;
  /** Operations outstanding. */
  readonly outstanding: number;
  readonly seed: number;
  /** Whether to keep a history, and to check it and the writes in the end. */
  readonly verify: boolean;
}

/** What there is to work with while the load goes on. */
export interface LoadedCluster {
  readonly cluster: Pick<Cluster, 'faults' | 'on' | 'off'>;
  readonly group: LoadedGroup;
  readonly acks: AckWatch;
  readonly clock: Clock;
}

/**
 * Does `work` while the load goes on.
 * @throws CodedError whatever keeps the cluster from starting, or `work` throws
 */
export async function underAuditedLoad<T>(
  settings: LoadSettings,
  work: (loaded: LoadedCluster) => Promise<T>,
): Promise<AccountedLoad<T>> {
  const { workload, seed, verify, outstanding } = settings;
  const { evidence, ...load } = await withTemporaryDirectory('outage', (directory) =>
    withWorkload(
      workloadNamed(workload),
      { ...steadyLoad, seed, isRecorded: verify, measuresOutages: true },
      { ...settings.cluster, nodes: steadyLoad.nodes, storage: { directory: join(directory, 'cluster') } },
      (cluster, opened) => loadDuring(work, cluster, opened, outstanding),
    ),
  );
  const verdict = (await evidence?.judge()) ?? { verified: null };
  return { ...load, audit: evidence?.audit, ...verdict };
}

async function loadDuring<T>(
  work: (loaded: LoadedCluster) => Promise<T>,
  cluster: Cluster,
  { group, load }: OpenWorkload,
  clients: number,
): Promise<Pick<AccountedLoad<T>, 'value' | 'operations'>> {
  const { readers, readPauseMs: pauseMs } = steadyLoad;
  const acks = new AckWatch();
  const clock = systemClock;
  const ended = new AbortController();
  const { signal } = ended;
  const loops = Promise.all([
    closedLoop({ clients, workload: load.operations, meter: acks, clock, signal }),
    load.probes && pacedReaders({ readers, pauseMs, workload: load.probes, clock, signal }),
  ]);
  let value: T;
  try {
    await new Promise<void>((resolve) => clock.after(warmUpMsDefault, resolve));
    value = await work({ cluster, group, acks, clock });
  } finally {
    ended.abort();
    await loops;
  }
  return { value, operations: acks.operations };
}

/** `kv · 64 writes of 16 B outstanding`. */
export function showSteadyLoad(workload: string, outstanding: number): string {
  const work = workloadNamed(workload).describe?.(steadyLoad);
  if (work !== undefined) return `${work} · ${outstanding} outstanding`;
  const writes = `${outstanding} writes of ${steadyLoad.payloadBytes} B outstanding`;
  return workload === workloadDefault ? writes : `${workload} · ${writes}`;
}
