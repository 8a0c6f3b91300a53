/**
 * Carries out the trials of `failover`: every algorithm loses its leader in every way. After a number of trials a new
 * cluster takes over, and every write of the old one is accounted for.
 */

import { CodedError, seededRandom } from '@quorate/core';
import { algorithmName } from '../algorithm-names.ts';
import { type AccountedLoad, accountOf } from '../outage/account.ts';
import { type LoadedCluster, type OutageSettings, underAuditedLoad } from '../outage/audited-load.ts';
import { summaryOf } from '../outage/distribution.ts';
import type { OnProgress } from '../progress.ts';
import { type FailoverSeries, type FailoverTrial, outageOf } from './result.ts';
import { type FailoverKind, runTrial } from './trial.ts';

interface FailoverOptions extends OutageSettings {
  readonly algorithms: readonly string[];
  readonly kinds: readonly FailoverKind[];
  /** For each algorithm and each way to lose the leader. */
  readonly trials: number;
  readonly peerDownHints: boolean;
}

/** Few enough for a quick check of the history, and enough for the logs to be compacted meanwhile. */
const trialsPerCluster = 100;
/** After this time without a disturbance every follower has heard from the leader. */
const calmHeartbeats = 2;

/** @throws CodedError whatever keeps a cluster from starting */
export async function measureFailovers(
  options: FailoverOptions,
  onProgress: OnProgress,
): Promise<FailoverSeries[]> {
  const plans = options.algorithms.flatMap((algorithm) => options.kinds.map((kind) => ({ algorithm, kind })));
  const series: FailoverSeries[] = [];
  for (const plan of plans) {
    const { algorithm, kind } = plan;
    series.push(
      await measureSeries(options, plan, (trials) => {
        const done = (series.length + trials / options.trials) / plans.length;
        onProgress(done, `${algorithmName(algorithm)}, ${kind.name}: ${trials} of ${options.trials}`);
      }),
    );
  }
  return series;
}

interface Plan {
  readonly algorithm: string;
  readonly kind: FailoverKind;
}

/** The trials on one cluster. */
interface Round {
  readonly trials: readonly FailoverTrial[];
  /** Why some of its trials are missing. */
  readonly failure: string | undefined;
}

async function measureSeries(
  options: FailoverOptions,
  plan: Plan,
  onTrials: (trials: number) => void,
): Promise<FailoverSeries> {
  const random = seededRandom(options.seed).fork(`${algorithmName(plan.algorithm)} ${plan.kind.name}`);
  const rounds: AccountedLoad<Round>[] = [];
  let done = 0;
  while (done < options.trials && rounds.at(-1)?.value.failure === undefined) {
    const doneBefore = done;
    const trials = Math.min(trialsPerCluster, options.trials - done);
    const round = await measureRound(options, plan, {
      trials,
      seed: random.below(2 ** 32),
      onTrials: (inRound) => onTrials(doneBefore + inRound),
    });
    rounds.push(round);
    done += round.value.trials.length;
  }
  return seriesOf(options, plan, rounds);
}

function measureRound(
  options: FailoverOptions,
  { algorithm, kind }: Plan,
  round: { readonly trials: number; readonly seed: number; readonly onTrials: (trials: number) => void },
): Promise<AccountedLoad<Round>> {
  const { heartbeatMs, peerDownHints } = options;
  const { seed } = round;
  const random = seededRandom(seed).fork('strikes');
  const strikeAll = async (loaded: LoadedCluster): Promise<Round> => {
    const trials: FailoverTrial[] = [];
    try {
      while (trials.length < round.trials) {
        round.onTrials(trials.length);
        const calmMs = calmHeartbeats * heartbeatMs;
        trials.push(await runTrial(loaded, kind, { calmMs, heartbeatMs, random }));
      }
      round.onTrials(trials.length);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      return {
        trials,
        failure: `trial ${trials.length + 1} of its cluster: ${error.code}: ${error.message}`,
      };
    }
    return { trials, failure: undefined };
  };
  return underAuditedLoad({ ...options, seed }, { algorithm, peerDownHints }, strikeAll);
}

function seriesOf(
  options: FailoverOptions,
  { algorithm, kind }: Plan,
  rounds: readonly AccountedLoad<Round>[],
): FailoverSeries {
  const trials = rounds.flatMap(({ value }) => value.trials);
  const failure = rounds.at(-1)?.value.failure;
  return {
    algorithm: algorithmName(algorithm),
    workload: options.workload,
    kind: kind.name,
    measure: kind.measure,
    trialsWanted: options.trials,
    trials,
    outageMs: summaryOf(trials.map((trial) => outageOf(trial, kind.measure))),
    calmGapMs: summaryOf(trials.map(({ calmGapMs }) => calmGapMs)),
    ...(failure === undefined ? {} : { failure }),
    ...accountOf(rounds, options.verify),
  };
}
