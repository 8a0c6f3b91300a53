/** Says whether algorithms that are shown side by side differ beyond noise, or that their runs cannot tell. */

import { failedMs, latencyOf } from '../../measurement/latencies.ts';
import type { RunResult } from '../../measurement/result.ts';
import { groupedBy } from '../../measurement/samples.ts';
import { isMixed, settingsOf, showAlgorithm, splitLatencies } from '../figures.ts';
import { longestGapMs } from './comparison.ts';
import { holmThreshold, type RatioTest, testRatio } from './significance.ts';

/** One run or trial. */
export interface Sample {
  readonly algorithm: string;
  /** Samples are compared only if these are equal. */
  readonly conditions: readonly string[];
  readonly figures: Readonly<Record<string, number | null>>;
}

const cannotTell = 'One run cannot tell whether a difference is beyond noise.';

/** For a command that measures each algorithm once. Empty for a single algorithm. */
export function singleRunNoise(algorithms: readonly string[]): string[] {
  return algorithms.length > 1 ? [cannotTell] : [];
}

export function runNoise(runs: readonly RunResult[]): string[] {
  return noiseStatements(runs.map(sampleOf), '--repeat 5');
}

/** For a table that shows the conditions itself: the statement on each run that has repeats and a rival. */
export function verdictsOfRuns(runs: readonly RunResult[]): Map<RunResult, string> {
  const pairs = judgedPairs(runs.map((run) => ({ ...sampleOf(run), run })));
  if (!pairs.some(({ isRepeated }) => isRepeated)) return new Map();
  return new Map(
    pairs.flatMap(({ other, name, verdicts }) => {
      const lists = groupedBy(verdicts, ({ verdict }) => verdict).map(
        (alike) =>
          `${alike[0].verdict.replace(/^(is|has) /, '')}: ${alike.map(({ figure }) => figure).join(', ')}`,
      );
      return other.map(({ run }) => [run, `${name}, ${lists.join('; ')}.`] as const);
    }),
  );
}

function sampleOf(run: RunResult): Sample {
  return {
    algorithm: showAlgorithm(run),
    conditions: settingsOf(run),
    figures: {
      throughput: run.throughputPerSecond,
      ...(isMixed(run)
        ? Object.fromEntries(splitLatencies.map(({ name, of }) => [name, of(run)]))
        : { p50: latencyOf(run.latencyMs, 'p50'), p99: latencyOf(run.latencyMs, 'p99') }),
      ...(run.faults.length > 0 && { outage: longestGapMs(run) }),
    },
  };
}

/** @param moreSamples the option to suggest if there are too few samples */
export function noiseStatements(samples: readonly Sample[], moreSamples: string): string[] {
  const pairs = judgedPairs(samples);
  if (pairs.length === 0) return [];
  if (!pairs.some(({ isRepeated }) => isRepeated)) return [`${cannotTell} Use ${moreSamples}.`];
  return pairs.map(({ name, other: [{ conditions }], verdicts }) => {
    const varying = conditions.filter((one) => samples.some((sample) => !sample.conditions.includes(one)));
    return `${[name, ...varying].join(', ')}: ${verdicts.map(({ figure, verdict }) => `${figure} ${verdict}`).join('; ')}.`;
  });
}

/** Compares each algorithm with the first one under the same conditions, with one correction over all figures. */
function judgedPairs<One extends Sample>(samples: readonly One[]) {
  const pairs = groupedBy(samples, ({ conditions }) => JSON.stringify(conditions)).flatMap((alike) => {
    const [{ algorithm, figures }] = alike;
    const [baseline = [], ...others] = groupedBy(alike, (sample) => sample.algorithm);
    return others.map((other) => ({
      other,
      name: `${other[0].algorithm} against ${algorithm}`,
      isRepeated: Math.max(baseline.length, other.length) > 1,
      tests: Object.keys(figures).map((figure) => ({
        figure,
        test: testFigure(figure, baseline, other),
        failures: failuresIn(figure, [other, baseline]),
      })),
    }));
  });
  const threshold = holmThreshold(pairs.flatMap(({ tests }) => tests.flatMap(({ test }) => test?.p ?? [])));
  return pairs.map(({ tests, ...pair }) => ({
    ...pair,
    verdicts: tests.map(({ figure, test, failures }) => ({
      figure,
      verdict: failures ?? verdictOf(test, threshold),
    })),
  }));
}

function testFigure(
  figure: string,
  baseline: readonly Sample[],
  other: readonly Sample[],
): RatioTest | undefined {
  const figureOf = ({ figures }: Sample): number => figures[figure] ?? 0;
  if ([...baseline, ...other].some((sample) => figureOf(sample) <= 0 || figureOf(sample) === failedMs))
    return undefined;
  return testRatio(baseline.map(figureOf), other.map(figureOf));
}

/** Undefined unless the figure falls among failed operations in some sample. */
function failuresIn(figure: string, sides: readonly (readonly Sample[])[]): string | undefined {
  const counts = sides.map((side) => side.filter(({ figures }) => figures[figure] === failedMs).length);
  if (counts.every((count) => count === 0)) return undefined;
  return `failed in ${sides.map(({ length }, at) => `${counts[at]} of ${length}`).join(' runs against ')}`;
}

function verdictOf(test: RatioTest | undefined, threshold: number): string {
  if (test === undefined) return 'has too little data to tell';
  if (test.p > threshold) return 'is within noise';
  return `is ${test.interval[0] * test.interval[1] > 1 ? 'higher' : 'lower'} beyond noise`;
}
