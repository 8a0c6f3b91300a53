/**
 * Puts a cluster under a steady load of writes while it loses its leader or changes its algorithm, and accounts for
 * every write afterwards.
 *
 * Many clients write in a closed loop, and a few slow readers beside them see what was written. In the end the
 * workload gives its verdict.
 */

import { join } from 'node:path';
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import type { Clock } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { Scene } from '../../conditions/faults/faults.ts';
import {
  delayLinks,
  leadFromFirstNode,
  regionsOf,
  startingWithDelays,
} from '../../conditions/latency/delayed-links.ts';
import { algorithmToRun, type Deployment, handsOver, hasPeerDownHints } from '../../conditions/machines.ts';
import { inSimulatedTime } from '../../conditions/simulated.ts';
import { quorumOptionOf } from '../../conditions/variants/variant.ts';
import type { AccountedLoad } from '../../measurement/account.ts';
import { closedLoop, pacedReaders } from '../../measurement/load/loops.ts';
import { warmUpMsDefault } from '../../measurement/measure-load.ts';
import type { Layout } from '../../measurement/result.ts';
import { withTemporaryDirectory } from '../../platform/cleanup.ts';
import { type AppModules, commandsOf } from '../../workloads/app/app-modules.ts';
import type { LoadedGroup, Migration, OpenWorkload } from '../../workloads/kind.ts';
import { workloadDefault, workloadNamed } from '../../workloads/kinds.ts';
import { shardGroup } from '../../workloads/store.ts';
import { withWorkload } from '../../workloads/with-workload.ts';
import { AckWatch } from './ack-watch.ts';

/** The load, which is always the same. */
export const steadyLoad = {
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

/** How long the load is measured before a migration begins. */
const calmMs = 1_000;

export interface ClusterLayout extends Layout {
  readonly nodes: number;
}

export interface OutageSettings extends Deployment {
  readonly layout: ClusterLayout;
  readonly workload: string;
  readonly electionTimeoutMs: readonly [min: number, max: number];
  readonly heartbeatMs: number;
  readonly app?: AppModules | undefined;
  /** Operations outstanding. */
  readonly outstanding: number;
  readonly seed: number;
  /** Whether to keep a history, and to check it and the writes in the end. */
  readonly verify: boolean;
}

/** What there is to work with while the load goes on. */
export interface LoadedCluster {
  readonly cluster: Pick<Cluster, 'on' | 'off'> & Pick<Scene, 'faults' | 'regions'>;
  /** All members of the cluster, whether or not they are in the group. */
  readonly members?: readonly string[];
  readonly group: LoadedGroup;
  readonly acks: AckWatch;
  readonly clock: Clock;
}

/** What the cluster is given to run this algorithm under the steady load. */
export function steadyAlgorithm(algorithm: string, settings: OutageSettings): string {
  return algorithmToRun({ ...settings, algorithm, consistency: steadyLoad.consistency });
}

/**
 * Does `work` while the load goes on.
 * @throws CodedError whatever keeps the cluster from starting, or `work` throws
 */
export async function underAuditedLoad<T>(
  settings: OutageSettings,
  protocol: { readonly algorithm: string } & Pick<ClusterOptions, 'peerDownHints' | 'spareFollowers'>,
  work: (loaded: LoadedCluster) => Promise<T>,
): Promise<AccountedLoad<T>> {
  const { workload, app, layout, seed, verify, simulated, electionTimeoutMs, heartbeatMs } = settings;
  const options = {
    peerDownHints: hasPeerDownHints(settings),
    ...protocol,
    algorithm: steadyAlgorithm(protocol.algorithm, settings),
    handOverWhenSlow: handsOver(settings),
    ...quorumOptionOf(protocol.algorithm),
    electionTimeoutMs,
    heartbeatMs,
    nodes: layout.nodes,
  };
  const commands = await commandsOf(settings);
  const loadIn = (directory: string, start = (all: ClusterOptions) => Cluster.start(all)) =>
    withWorkload(
      workloadNamed(workload),
      { ...steadyLoad, ...layout, app, ...commands, seed, isRecorded: verify, measuresOutages: true },
      { ...options, storage: { directory: join(directory, 'cluster') } },
      (cluster, opened) => loadDuring(work, cluster, opened, settings),
      startingWithDelays(start, settings),
    );
  const { evidence, ...load } = await (simulated === undefined
    ? withTemporaryDirectory('outage', loadIn)
    : inSimulatedTime(simulated, seed, loadIn));
  const verdict = (await evidence?.judge()) ?? { verified: null };
  return { ...load, audit: evidence?.audit, ...verdict };
}

async function loadDuring<T>(
  work: (loaded: LoadedCluster) => Promise<T>,
  cluster: Cluster,
  { group, load, migration }: OpenWorkload,
  settings: OutageSettings,
): Promise<Pick<AccountedLoad<T>, 'value' | 'operations'>> {
  const { outstanding: clients, linkDelayMs, simulated } = settings;
  const { readers, readPauseMs } = steadyLoad;
  // Without a lease each read is a round of messages, and these would take most of a simulation's CPU time.
  const pauseMs = simulated === undefined ? readPauseMs : 20 * readPauseMs;
  const acks = new AckWatch();
  const { clock } = cluster;
  if (typeof linkDelayMs === 'object') await leadFromFirstNode(group);
  const faults = await delayLinks(cluster, settings);
  const regions = regionsOf(settings, cluster.status().members);
  const controls = { faults, regions, on: cluster.on.bind(cluster), off: cluster.off.bind(cluster) };
  const ended = new AbortController();
  const { signal } = ended;
  const loops = Promise.all([
    closedLoop({
      clients,
      workload: load.operations,
      meter: migration?.metering(acks) ?? acks,
      clock,
      signal,
    }),
    load.probes && pacedReaders({ readers, pauseMs, workload: load.probes, clock, signal }),
  ]);
  let value: T;
  try {
    await pause(clock, warmUpMsDefault);
    const workOn = (struck: LoadedGroup): Promise<T> =>
      work({ cluster: controls, members: cluster.status().members, group: struck, acks, clock });
    value = await (migration === undefined
      ? workOn(group)
      : amid(migration, async (moved) =>
          workOn(moved === undefined ? group : await shardGroup(cluster, moved)),
        ));
  } finally {
    ended.abort();
    await loops;
  }
  return { value, operations: acks.operations };
}

/** A trial needs a group whose members stay, so work begins on the first shard that has moved, while the others move. */
async function amid<T>(migration: Migration, work: (moved: string | undefined) => Promise<T>): Promise<T> {
  let moving: Promise<void> | undefined;
  const moved = await new Promise<string | undefined>((resolve, reject) => {
    moving = migration.run(calmMs, resolve);
    moving.then(() => resolve(undefined), reject);
  });
  const value = await work(moved);
  await moving;
  return value;
}

/** `kv · 64 writes of 16 B outstanding`. */
export function showSteadyLoad(workload: string, outstanding: number): string {
  const work = workloadNamed(workload).describe?.(steadyLoad);
  if (work !== undefined) return `${work} · ${outstanding} outstanding`;
  const writes = `${outstanding} writes of ${steadyLoad.payloadBytes} B outstanding`;
  return workload === workloadDefault ? writes : `${workload} · ${writes}`;
}
