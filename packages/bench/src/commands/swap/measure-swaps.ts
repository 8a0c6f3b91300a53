/** Swaps the algorithm of a cluster under load, there and back, and measures how long each swap stalls it. */

import { CodedError, seededRandom } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import { algorithmName } from '../../conditions/algorithm-names.ts';
import { hasSpareFollowers } from '../../conditions/variants/spare-followers.ts';
import { accountOf } from '../../measurement/account.ts';
import { summaryOf } from '../../measurement/distribution.ts';
import { failedMs } from '../../measurement/latencies.ts';
import { awaitWhole } from '../../measurement/wholeness.ts';
import type { OnProgress } from '../../platform/progress.ts';
import {
  type LoadedCluster,
  type OutageSettings,
  steadyAlgorithm,
  underAuditedLoad,
} from '../../runner/outage/audited-load.ts';
import type { Swap, SwapSeries } from './result.ts';

interface SwapOptions extends OutageSettings {
  /** The cluster starts with the first one. */
  readonly algorithms: readonly [string, string];
  readonly swaps: number;
}

/** How long a swap may take, and how long the cluster may take to become whole again. */
const swapMsMax = 30_000;
/** How long to look for gaps after the new leader is known, when the writes that were held up arrive in a burst. */
const aftermathMs = 50;
/** How long the load goes on undisturbed before a swap. A random part of an election timeout is added. */
const calmHeartbeats = 3;

/** @throws CodedError whatever keeps the cluster from starting */
export async function measureSwaps(options: SwapOptions, onProgress: OnProgress): Promise<SwapSeries> {
  const { algorithms, heartbeatMs, electionTimeoutMs, workload, seed, verify } = options;
  const random = seededRandom(seed).fork('swaps');
  const swaps: Swap[] = [];
  const nextAlgorithm = (): string => algorithms[(swaps.length + 1) % 2] as string;
  const swapAll = async (loaded: LoadedCluster): Promise<string | undefined> => {
    try {
      while (swaps.length < options.swaps) {
        const to = nextAlgorithm();
        onProgress(
          swaps.length / options.swaps,
          `to ${algorithmName(to)}: ${swaps.length} of ${options.swaps} swaps`,
        );
        const calmMs = calmHeartbeats * heartbeatMs + random.next() * electionTimeoutMs[0];
        const figures = await swapOnce(loaded, steadyAlgorithm(to, options), calmMs);
        const from = swaps.at(-1)?.to ?? algorithmName(algorithms[0]);
        swaps.push({ from, to: algorithmName(to), ...figures });
      }
      return undefined;
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      return `swap ${swaps.length + 1}: ${error.code}: ${error.message}`;
    }
  };
  const spareFollowers = hasSpareFollowers(algorithms[0], options);
  const load = await underAuditedLoad(options, { algorithm: algorithms[0], spareFollowers }, swapAll);
  const failed = load.value === undefined ? [] : [{ to: algorithmName(nextAlgorithm()), stallMs: failedMs }];
  const attempts = [...swaps, ...failed];
  const stallsTo = (algorithm: string): number[] =>
    attempts.flatMap(({ to, stallMs }) => (to === algorithm ? stallMs : []));
  return {
    workload,
    swapsWanted: options.swaps,
    swaps,
    stallMs: summaryOf(attempts.map(({ stallMs }) => stallMs)),
    calmGapMs: summaryOf(swaps.map(({ calmGapMs }) => calmGapMs)),
    stallMsTo: Object.fromEntries(
      algorithms.map(algorithmName).map((name) => [name, summaryOf(stallsTo(name))]),
    ),
    ...(load.value === undefined ? {} : { failure: load.value }),
    ...accountOf([load], verify),
  };
}

/** @throws CodedError what the change of the epoch throws; `ERR_NO_QUORUM` when the cluster is not whole in time */
async function swapOnce(
  { group, acks, clock }: LoadedCluster,
  to: string,
  calmMs: number,
): Promise<Omit<Swap, 'from' | 'to'>> {
  await awaitWhole(group, { clock, withinMs: swapMsMax });
  acks.openWindow();
  await pause(clock, calmMs);
  const calmGapMs = acks.closeWindow(clock.nowMs());
  const orderedMs = clock.nowMs();
  acks.openWindow();
  const epoch = await group.reconfigure({ algorithm: to }, { timeoutMs: swapMsMax });
  const ledAfterMs = clock.nowMs() - orderedMs;
  await acks.nextAck();
  await pause(clock, aftermathMs);
  const stallMs = acks.closeWindow(clock.nowMs());
  await awaitWhole(group, { clock, withinMs: swapMsMax });
  return {
    epoch,
    calmGapMs,
    stallMs,
    ledAfterMs,
    wholeAfterMs: clock.nowMs() - orderedMs,
  };
}
