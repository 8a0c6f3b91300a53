/** Compares two results of `run`, figure by figure. What `compare --json` writes: fields are added, never renamed. */

import { withFailedTotals } from '../../measurement/earlier-results.ts';
import { failedMs, latencyOf, storedLatencies } from '../../measurement/latencies.ts';
import { outagesOf } from '../../measurement/outages.ts';
import type { AmongFailed, TimelineSecond } from '../../measurement/result.ts';
import { mean } from '../../measurement/samples.ts';
import { silenceMsMin } from '../../measurement/silences.ts';
import { isMixed } from '../figures.ts';
import { caveatsOf, failuresOf } from './caveats.ts';
import { type Conditions, pairRuns } from './pairs.ts';
import type { StoredResult, StoredRun } from './read-result.ts';
import { holmThreshold, type RatioTest, significanceLevel, testRatio } from './significance.ts';

/**
 * Of B. With `maybe` there were single runs only, and the seconds of their timelines differ. A cost is `higher` or
 * `lower`, and never worse: a faster cluster forms smaller batches, and so spends more on each operation.
 */
export type Change =
  | `${'' | 'maybe '}${'better' | 'worse'}`
  | 'higher'
  | 'lower'
  | 'within noise'
  | 'too few runs'
  | 'both failed'
  | 'no data';

export interface ComparedFigure extends AmongFailed<'a' | 'b'> {
  readonly figure: FigureName;
  /** The geometric mean of the runs; null if one of them lacks the figure, or if it falls among failed operations in one. */
  readonly a: number | null;
  readonly b: number | null;
  /** `b / a`. */
  readonly ratio: number | null;
  /** Of the ratio, at 95 %, for this figure alone; null without repeats. */
  readonly interval: RatioTest['interval'] | null;
  /** Before the correction for the number of figures; null without repeats. */
  readonly p: number | null;
  readonly change: Change;
}

export interface ComparedPair {
  readonly name: string;
  readonly a: { readonly conditions: Conditions; readonly runs: number };
  readonly b: ComparedPair['a'];
  readonly figures: readonly ComparedFigure[];
}

export interface Comparison {
  readonly a: Pick<StoredResult, 'file' | 'machine' | 'commit'>;
  readonly b: Comparison['a'];
  readonly method: string;
  readonly pairs: readonly ComparedPair[];
  readonly onlyInA: readonly string[];
  readonly onlyInB: readonly string[];
  /** What may explain a change, or hide one. */
  readonly caveats: readonly string[];
  /** The runs of B that failed their check, lost their quorum or acknowledged nothing, with a partner or not. */
  readonly failures: readonly string[];
}

interface Figure {
  readonly ofRun: (run: StoredRun) => number | null;
  readonly ofSecond?: (second: TimelineSecond) => number | null;
  readonly isMoreBetter?: boolean;
  readonly isCost?: boolean;
  /** Default: to every run. */
  readonly appliesTo?: (run: StoredRun) => boolean;
}

const figures = {
  throughputPerSecond: {
    ofRun: (run) => run.throughputPerSecond,
    ofSecond: ({ ok }) => ok,
    isMoreBetter: true,
  },
  p50Ms: { ofRun: (run) => latencyOf(run.latencyMs, 'p50'), ofSecond: ({ p50Ms }) => p50Ms },
  p90Ms: { ofRun: (run) => latencyOf(run.latencyMs, 'p90') },
  p99Ms: { ofRun: (run) => latencyOf(run.latencyMs, 'p99'), ofSecond: ({ p99Ms }) => p99Ms },
  p999Ms: { ofRun: (run) => latencyOf(run.latencyMs, 'p999') },
  writeP50Ms: { ofRun: (run) => latencyOf(run.writeLatencyMs, 'p50'), appliesTo: isMixed },
  readP50Ms: { ofRun: (run) => latencyOf(run.readLatencyMs, 'p50'), appliesTo: isMixed },
  cpuMicrosecondsPerOperation: { ofRun: (run) => run.cpuMicrosecondsPerOperation },
  gapMs: { ofRun: longestGapMs, appliesTo: ({ faults }) => faults.length > 0 },
  messagesPerOperation: costFigure('messages'),
  bytesPerOperation: costFigure('bytes'),
  syncsPerOperation: costFigure('syncs'),
} satisfies Record<string, Figure>;

export type FigureName = keyof typeof figures;

function costFigure(name: 'messages' | 'bytes' | 'syncs'): Figure {
  const ofRun = ({ cost }: StoredRun): number | null => cost?.[name] ?? null;
  return { ofRun, isCost: true, appliesTo: (run) => Boolean(ofRun(run)) };
}

/** A gap that never ended lasted at least for the rest of the run. One too short to be seen counts as the shortest. */
export function longestGapMs({ faults, durationSeconds }: StoredRun): number {
  return faults
    .flatMap(outagesOf)
    .reduce(
      (longest, { atMs, durationMs }) => Math.max(longest, durationMs ?? durationSeconds * 1_000 - atMs),
      silenceMsMin,
    );
}

const method = `Welch's t-test on logarithms, with Holm's correction at ${significanceLevel * 100} % over all figures`;

/**
 * @param isWanted chooses the figures for the runs of a pair. Fewer tests need a smaller correction.
 * @throws CodedError `ERR_OPTION_INVALID` if no run has a partner
 */
export function compareResults(
  resultA: StoredResult,
  resultB: StoredResult,
  isWanted: (figure: FigureName, run: StoredRun) => boolean = () => true,
): Comparison {
  const marked = (result: StoredResult) => ({ ...result, runs: result.runs.map(withFailedTotals) });
  const pairing = pairRuns(marked(resultA), marked(resultB));
  const names = Object.keys(figures) as FigureName[];
  const tested = pairing.pairs.map((pair) => ({
    ...pair,
    tests: names.flatMap((figure) => {
      const { appliesTo = () => true }: Figure = figures[figure];
      const applies = [...pair.a.runs, ...pair.b.runs].every(
        (run) => appliesTo(run) && isWanted(figure, run),
      );
      return applies ? testFigure(figure, pair.a.runs, pair.b.runs) : [];
    }),
  }));
  const all = tested.flatMap(({ tests }) => tests);
  const thresholds = {
    p: holmThreshold(all.flatMap(({ p }) => p ?? [])),
    timelineP: holmThreshold(all.flatMap(({ timelineP }) => timelineP ?? [])),
  };
  const allOfB = [...pairing.pairs.map(({ name, b }) => ({ ...b, name })), ...pairing.onlyInB];
  const sourceOf = ({ file, machine, commit }: StoredResult) => ({ file, machine, commit: commit ?? null });
  return {
    a: sourceOf(resultA),
    b: sourceOf(resultB),
    method,
    pairs: tested.map(({ name, a, b, tests }) => ({
      name,
      a: { conditions: a.conditions, runs: a.runs.length },
      b: { conditions: b.conditions, runs: b.runs.length },
      figures: tests.map((test) => {
        const { timelineP: _timelineP, change, ...figure } = test;
        return { ...figure, change: change ?? changeOf(test, thresholds) };
      }),
    })),
    onlyInA: pairing.onlyInA.map(({ name }) => name),
    onlyInB: pairing.onlyInB.map(({ name }) => name),
    caveats: caveatsOf(resultA, resultB, pairing),
    failures: allOfB.flatMap((one) => failuresOf(one).map((failure) => `${one.name}: ${failure}`)),
  };
}

/** Whether no figure of B is worse beyond noise, and none of its runs has failed. */
export function isNoWorse({ pairs, failures }: Comparison): boolean {
  return (
    failures.length === 0 && pairs.every((pair) => pair.figures.every(({ change }) => change !== 'worse'))
  );
}

type TestedFigure = Omit<ComparedFigure, 'change'> & {
  readonly timelineP: number | null;
  /** Present if it was decided without a test. */
  readonly change?: Change;
};

function testFigure(
  figure: FigureName,
  runsA: readonly StoredRun[],
  runsB: readonly StoredRun[],
): TestedFigure {
  const { ofRun, ofSecond }: Figure = figures[figure];
  const [ofA, ofB] = [positive(runsA.map(ofRun)), positive(runsB.map(ofRun))];
  const [a, b] = [geometricMean(ofA), geometricMean(ofB)];
  if (a === failedMs || b === failedMs) {
    const change = ofA && ofB ? changeWithFailures(ofA, ofB) : 'no data';
    return {
      figure,
      ...storedLatencies({ a, b }),
      ratio: null,
      interval: null,
      p: null,
      timelineP: null,
      change,
    };
  }
  const ratio = a === null || b === null ? null : b / a;
  const test = ofA && ofB && testRatio(ofA, ofB);
  const tested = {
    figure,
    a,
    b,
    ratio,
    interval: test?.interval ?? null,
    p: test?.p ?? null,
    timelineP: null,
  };
  if (test !== undefined || ratio === null || ofSecond === undefined) return tested;
  const [secondsA, secondsB] = [runsA, runsB].map((runs) =>
    positive(runs.flatMap(wholeSeconds).map(ofSecond)),
  );
  if (secondsA === undefined || secondsB === undefined) return tested;
  if (Math.min(secondsA.length, secondsB.length) < secondsMin) return tested;
  const bySeconds = testRatio(secondsA, secondsB);
  // The figure of a whole run can go another way than those of its seconds.
  const agrees = bySeconds !== undefined && bySeconds.interval[0] > 1 === ratio > 1;
  return { ...tested, timelineP: agrees ? bySeconds.p : 1 };
}

/** A percentile among failed operations has no size to test, but it has a rank. */
function changeWithFailures(ofA: readonly number[], ofB: readonly number[]): Change {
  const isRepeated = Math.max(ofA.length, ofB.length) > 1;
  if (isRepeated && Math.min(...ofB) > Math.max(...ofA)) return 'worse';
  if (isRepeated && Math.min(...ofA) > Math.max(...ofB)) return 'better';
  const failedShare = (all: readonly number[]): number =>
    all.filter((ms) => ms === failedMs).length / all.length;
  if (failedShare(ofA) === failedShare(ofB)) return 'both failed';
  return failedShare(ofB) > failedShare(ofA) ? 'maybe worse' : 'maybe better';
}

const secondsMin = 3;

/** The last second of a timeline is mostly a short one. */
function wholeSeconds({ timeline, durationSeconds }: StoredRun): TimelineSecond[] {
  return timeline.filter(({ second }) => second + 1 <= durationSeconds);
}

/** Undefined unless all are: to leave out a run that served nothing would flatter the others. */
function positive(values: readonly (number | null)[]): readonly number[] | undefined {
  return values.every((value): value is number => (value ?? 0) > 0) ? values : undefined;
}

function geometricMean(values: readonly number[] | undefined): number | null {
  return values === undefined ? null : Math.exp(mean(values.map(Math.log)));
}

function changeOf(
  { figure, ratio, p, timelineP }: TestedFigure,
  thresholds: { readonly p: number; readonly timelineP: number },
): Change {
  if (ratio === null) return 'no data';
  const { isMoreBetter = false, isCost = false }: Figure = figures[figure];
  const direction = ratio > 1 === isMoreBetter ? 'better' : 'worse';
  if (p !== null && p > thresholds.p) return 'within noise';
  if (p !== null && isCost) return ratio > 1 ? 'higher' : 'lower';
  if (p !== null) return direction;
  return timelineP !== null && timelineP <= thresholds.timelineP ? `maybe ${direction}` : 'too few runs';
}
