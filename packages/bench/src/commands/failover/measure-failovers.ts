/**
 * Carries out the trials of `failover`: every algorithm loses its leader in every way. After a number of trials a new
 * cluster takes over, and every write of the old one is accounted for.
 */

import { CodedError, seededRandom } from '@quorate/core';
import { algorithmName } from '../../conditions/algorithm-names.ts';
import { hasSpareFollowers } from '../../conditions/variants/spare-followers.ts';
import { type AccountedLoad, accountOf } from '../../measurement/account.ts';
import { summaryOf } from '../../measurement/distribution.ts';
import { failedMs } from '../../measurement/latencies.ts';
import { inOrderOfRound } from '../../measurement/samples.ts';
import type { OnProgress } from '../../platform/progress.ts';
import {
  type LoadedCluster,
  type OutageSettings,
  underAuditedLoad,
} from '../../runner/outage/audited-load.ts';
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
/** Algorithms take turns, so that a change in the machine's speed affects them alike. An even count cancels a steady drift. */
const turnsMin = 4;
/** After this time without a disturbance every follower has heard from the leader. */
const calmHeartbeats = 2;

/** @throws CodedError whatever keeps a cluster from starting */
export async function measureFailovers(
  options: FailoverOptions,
  onProgress: OnProgress,
): Promise<FailoverSeries[]> {
  const { algorithms, kinds, trials: wanted } = options;
  const series = algorithms.flatMap((algorithm) =>
    kinds.map((kind) => ({
      algorithm,
      kind,
      random: seededRandom(options.seed).fork(`${algorithmName(algorithm)} ${kind.name}`),
      rounds: [] as AccountedLoad<Round>[],
    })),
  );
  // Simulated time does not drift.
  const turns = algorithms.length > 1 && !options.simulated ? Math.min(turnsMin, wanted) : 1;
  const roundCount = Math.max(turns, Math.ceil(wanted / trialsPerCluster));
  const trialsBefore = (round: number): number => Math.floor((round * wanted) / roundCount);
  let done = 0;
  for (const kind of kinds) {
    const sides = series.filter((one) => one.kind === kind);
    for (let round = 0; round < roundCount; round++) {
      const trials = trialsBefore(round + 1) - trialsBefore(round);
      for (const side of inOrderOfRound(sides, round)) {
        const { algorithm, random, rounds } = side;
        const onTrials = (inRound: number): void =>
          onProgress(
            (done + inRound) / (series.length * wanted),
            `${algorithmName(algorithm)}, ${kind.name}: ${trialsBefore(round) + inRound} of ${wanted}`,
          );
        if (rounds.at(-1)?.value.failure === undefined)
          rounds.push(await measureRound(options, side, { trials, seed: random.below(2 ** 32), onTrials }));
        done += trials;
      }
    }
  }
  return series.map((one) => seriesOf(options, one, one.rounds));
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
        trials.push(await runTrial(loaded, kind, { calmMs, periodMs: options.electionTimeoutMs[0], random }));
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
  const spareFollowers = hasSpareFollowers(algorithm, options);
  return underAuditedLoad({ ...options, seed }, { algorithm, peerDownHints, spareFollowers }, strikeAll);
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
    outageMs: summaryOf([
      ...trials.map((trial) => outageOf(trial, kind.measure)),
      ...(failure === undefined ? [] : [failedMs]),
    ]),
    calmGapMs: summaryOf(trials.map(({ calmGapMs }) => calmGapMs)),
    ...(failure === undefined ? {} : { failure }),
    ...accountOf(rounds, options.verify),
  };
}
