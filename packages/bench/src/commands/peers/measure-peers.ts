/** Gives each peer the same work from this process, each time on a new cluster. */
import { join } from 'node:path';
import { CodedError, invariant, systemClock } from '@quorate/core';
import { closedLoop } from '../../measurement/load/loops.ts';
import { figuresOf, measureLoad } from '../../measurement/measure-load.ts';
import { inOrderOfRound } from '../../measurement/samples.ts';
import { whatDoesNotHold } from '../../output/terminal/verdict.ts';
import { isInterrupted, withTemporaryDirectory } from '../../platform/cleanup.ts';
import type { OnProgress } from '../../platform/progress.ts';
import type { WorkloadSettings } from '../../workloads/kind.ts';
import { kvLoad } from '../../workloads/kv.ts';
import { lockLoad } from '../../workloads/lock.ts';
import type { Peer, PeerServices } from './peer.ts';
import type { PeerConditions, PeerFigures, PeerRow } from './result.ts';

const loads = {
  kv: async (services: PeerServices, settings: WorkloadSettings) => kvLoad(await services.openKv(), settings),
  lock: async (services: PeerServices, settings: WorkloadSettings) =>
    lockLoad(await services.openLocks(), settings),
};

export type PeerWorkload = keyof typeof loads;
export const peerWorkloads = Object.keys(loads);

interface PeersOptions {
  readonly peers: readonly Peer[];
  readonly workloads: readonly PeerWorkload[];
  readonly clients: readonly number[];
  readonly conditions: PeerConditions;
}

interface Plan {
  readonly peer: Peer;
  readonly workload: PeerWorkload;
  readonly clients: number;
}

/** Each row of the table, grouped by load. */
export function plansOf({ workloads, clients, peers }: PeersOptions): Plan[][] {
  return workloads.flatMap((workload) => {
    const able = peers.filter((peer) => peer.workloads?.includes(workload) ?? true);
    return clients.map((count) => able.map((peer) => ({ peer, workload, clients: count })));
  });
}

/** A peer that is missing or fails has a row that says so, and the others run. Under each load the peers take turns. */
export async function measurePeers(options: PeersOptions, onProgress: OnProgress): Promise<PeerRow[]> {
  const { conditions } = options;
  const byLoad = plansOf(options);
  const runCount = byLoad.flat().length * conditions.repeat;
  const rows: PeerRow[] = [];
  let done = 0;
  for (const plans of byLoad) {
    const series = plans.map((plan) => ({ plan, runs: [] as PeerRow[] }));
    for (let round = 0; round < conditions.repeat; round++) {
      for (const { plan, runs } of inOrderOfRound(series, round)) {
        onProgress(done++ / runCount, `${plan.peer.name}, ${plan.workload}, ${plan.clients}`);
        runs.push(await rowOf(plan, conditions));
      }
    }
    rows.push(...series.map(({ runs }) => summaryOf(runs, conditions)));
  }
  return rows;
}

/** A run that failed stands for its row, so that a median cannot hide it. */
export function summaryOf(runs: readonly PeerRow[], conditions: PeerConditions): PeerRow {
  const measured = runs.filter((run) => 'verified' in run);
  const unmeasured = runs.find((run) => !('verified' in run));
  if (unmeasured !== undefined) return unmeasured;
  const throughputsPerSecond = measured.map(({ throughputPerSecond }) => throughputPerSecond);
  measured.sort((one, other) => one.throughputPerSecond - other.throughputPerSecond);
  const shown =
    measured.find((run) => whatDoesNotHold(run, conditions) !== undefined) ??
    measured[(measured.length - 1) >> 1];
  invariant(shown !== undefined, 'a row has at least one run');
  return { ...shown, throughputsPerSecond };
}

async function rowOf(plan: Plan, conditions: PeerConditions): Promise<PeerRow> {
  const { peer, workload, clients } = plan;
  const found = await peer.find();
  // A cluster that started now would be too late for the cleanup.
  if (isInterrupted()) throw new CodedError('ERR_ABORTED', 'interrupted');
  if ('install' in found) return { system: peer.name, workload, clients, ...found };
  const row = { ...found, workload, clients, acknowledgement: peer.acknowledgement };
  return withTemporaryDirectory('peers', async (directory) => {
    try {
      return { ...row, ...(await measure(plan, conditions, join(directory, 'cluster'))) };
    } catch (error) {
      if (!(error instanceof CodedError) || isInterrupted()) throw error;
      return { ...row, failure: error.message };
    }
  });
}

async function measure(
  { peer, workload, clients }: Plan,
  conditions: PeerConditions,
  directory: string,
): Promise<PeerFigures> {
  const clock = systemClock;
  const settings = { ...conditions, isRecorded: conditions.verify, measuresOutages: false };
  const { first, measured, errors, evidence } = await peer.withCluster(directory, async (services) => {
    const load = await loads[workload](services, settings);
    const measureAfter = (warmUpMs: number) =>
      measureLoad({
        drive: (meter, signal) => closedLoop({ clients, workload: load.operations, meter, clock, signal }),
        warmUpMs,
        durationMs: conditions.durationMs,
        clock,
      });
    const first = conditions.cold && figuresOf(await measureAfter(0));
    const measured = await measureAfter(conditions.warmUpMs);
    return { first, measured, errors: Object.fromEntries(load.errors), evidence: await load.conclude() };
  });
  // The CPU time of this process includes Quorate's members but not a peer's, so it compares nothing.
  const { cpuMicrosecondsPerOperation: _cpu, ...figures } = figuresOf(measured);
  const verdict = (await evidence?.judge()) ?? { verified: null };
  const throughputsPerSecond = [figures.throughputPerSecond];
  const cold = first && {
    cold: { throughputPerSecond: first.throughputPerSecond, latencyMs: first.latencyMs },
  };
  return { ...figures, ...cold, throughputsPerSecond, errors, audit: evidence?.audit ?? null, ...verdict };
}
