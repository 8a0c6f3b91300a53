/** Finds the slow syncs of a run, and the outages that they explain. */
import type { Observer } from '@quorate/cluster/monitoring/observer';
import { type Clock, CodedError } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { outageMin } from './outages.ts';
import type { FaultRecord, Outage, RunResult } from './result.ts';

/** Times count from the start of the run. */
export interface SlowSync {
  readonly node: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** A node keeps only its latest slow syncs, and loses them when it is killed. */
const askEveryMs = 1_000;
/** An outage is the disk's if one sync covers more than this share of it. */
const explainedShareMin = 0.5;

/** Begins at the start of the run. The nodes have to be on this machine, because they date their syncs by its wall clock. */
export async function collectSlowSyncs(
  observer: Pick<Observer, 'surveySyncs'>,
  clock: Clock,
  ended: AbortSignal,
): Promise<SlowSync[]> {
  const beganMs = clock.wallMs();
  const found = new Map<string, SlowSync>();
  try {
    for (let isLast = false; !isLast; ) {
      await pause(clock, askEveryMs, ended);
      isLast = ended.aborted;
      for (const [node, answer] of await observer.surveySyncs(askEveryMs))
        for (const [endedAtMs, durationMs] of typeof answer === 'string' ? [] : (answer.slowSyncs ?? [])) {
          const toMs = endedAtMs - beganMs;
          if (toMs > 0) found.set(`${node} ${endedAtMs}`, { node, fromMs: toMs - durationMs, toMs });
        }
    }
  } catch (error) {
    // The cluster has stopped, which the load reports.
    if (!(error instanceof CodedError)) throw error;
  }
  return [...found.values()];
}

/** Marks the outages that were pauses of the disk, and names the slowest sync if it could cause an outage. */
export function withDiskPauses(
  faults: readonly FaultRecord[],
  slowSyncs: readonly SlowSync[],
): Pick<RunResult, 'faults' | 'slowestSyncMs'> {
  const syncs = slowSyncs.filter((sync) => !faults.some((fault) => wasHeldBy(fault, sync)));
  const slowestSyncMs = syncs.reduce((longest, { fromMs, toMs }) => Math.max(longest, toMs - fromMs), 0);
  return {
    faults: faults.map((fault) =>
      fault.outages ? { ...fault, outages: fault.outages.map((outage) => marked(outage, syncs)) } : fault,
    ),
    ...(slowestSyncMs >= outageMin.ms && { slowestSyncMs }),
  };
}

/** A node that is frozen during a sync measures the whole fault as a part of that sync. A slow fault can hit any node. */
function wasHeldBy(
  { kind, target, atMs, healedAtMs }: FaultRecord,
  { node, fromMs, toMs }: SlowSync,
): boolean {
  const isHit = node === target || /^slow-(disk|process|apply)/.test(kind);
  return isHit && toMs > atMs && fromMs < (healedAtMs ?? Number.POSITIVE_INFINITY);
}

function marked(outage: Outage, syncs: readonly SlowSync[]): Outage {
  const { atMs, durationMs } = outage;
  if (durationMs === null) return outage;
  const diskPauseMs = syncs.reduce(
    (longest, { fromMs, toMs }) =>
      Math.max(longest, Math.min(toMs, atMs + durationMs) - Math.max(fromMs, atMs)),
    0,
  );
  return diskPauseMs > explainedShareMin * durationMs ? { ...outage, diskPauseMs } : outage;
}
