/** The charts that put several algorithms on the same axes. */

import { percentilesFor } from '../../measurement/histogram.ts';
import { failedMs, isAmongFailed, latencyOf } from '../../measurement/latencies.ts';
import type { LatencyPercentile, RunResult } from '../../measurement/result.ts';
import { groupedBy, median } from '../../measurement/samples.ts';
import { medianOf, runMedians } from '../../runner/run/medians.ts';
import { longestGapMs } from '../compare/comparison.ts';
import { type Kind, showAlgorithm } from '../figures.ts';
import { latencyAxis, linearAxis, logAxis, percentileAxis } from './axis.ts';
import type { Line, LineChart, Point } from './line-chart.ts';

type Runs = readonly RunResult[];

/** Longer runs have several slices in a point. */
const pointsMax = 150;
/** The last slice of a run can be too short to give a rate. */
const sliceMsMin = 50;

export class RunCharts {
  readonly #names: readonly string[];

  /** @param all the runs of a result, so that an algorithm looks the same in each of its charts */
  constructor(all: Runs) {
    this.#names = [...new Set(all.map(showAlgorithm))];
  }

  /** Shows one repeat of each algorithm, because an average would blur outages that begin at different moments. */
  throughputOverTime(runs: Runs): LineChart {
    const shown = groupedBy(runs, showAlgorithm).map(middleRepeat);
    const lines = this.#lines(shown, ([run]) => ratesOf(run));
    return {
      title: 'Throughput over time',
      ...timeOf(shown),
      y: linearAxis('ok/s', valuesOf(lines, 1)),
      lines,
    };
  }

  /** Shows the same repeats as {@link throughputOverTime}. Without a `kind`, it is the latency of all operations. */
  latencyOverTime(runs: Runs, kind?: Kind): LineChart {
    const shown = groupedBy(runs, showAlgorithm).map(middleRepeat);
    const lines = shown.map((run) => ({ ...this.#lookOf(run), ...medianLatenciesOf(run, kind) }));
    return {
      title: kind ? `Latency over time, ${kind}s` : 'Latency over time',
      ...timeOf(shown),
      y: latencyAxis('p50, ms', valuesOf(lines, 1)),
      lines,
    };
  }

  latencyDistribution(runs: Runs): LineChart {
    const lines = this.#lines(runs, (repeats) =>
      groupedBy(repeats.flatMap(percentilesOf), ({ percentile }) => String(percentile))
        .filter(({ length }) => length === repeats.length)
        .map((alike): Point => [alike[0].percentile, medianOf(alike, ({ ms }) => ms) ?? 0])
        .filter(([, ms]) => ms > 0),
    );
    const [x, y] = [percentileAxis(valuesOf(lines, 0)), latencyAxis('ms, logarithmic', valuesOf(lines, 1))];
    return { title: 'Latency distribution', x, y, lines };
  }

  /** A point for each load, in rising order, at the throughput that the load reached. */
  latencyAgainstLoad(runs: Runs, percentile: 'p50' | 'p99', kind?: Kind): LineChart {
    const field = kind ? (`${kind}LatencyMs` as const) : 'latencyMs';
    const lines = this.#lines(runs, (ofAlgorithm) =>
      runMedians(ofAlgorithm)
        .sort(
          (one, other) =>
            (one.ratePerSecond ?? 0) - (other.ratePerSecond ?? 0) || one.clients - other.clients,
        )
        .map((row): Point => [row.throughputPerSecond, latencyOf(row[field], percentile) ?? 0])
        .filter(([rate, ms]) => rate > 0 && ms > 0),
    );
    const [x, y] = [
      logAxis('operations per second', valuesOf(lines, 0)),
      latencyAxis('ms, logarithmic', valuesOf(lines, 1)),
    ];
    return { title: `Latency against load, ${kind ? `${kind} ` : ''}${percentile}`, x, y, lines };
  }

  #lines(runs: Runs, pointsOf: (ofAlgorithm: readonly [RunResult, ...RunResult[]]) => Point[]): Line[] {
    return groupedBy(runs, showAlgorithm).map((ofAlgorithm) => ({
      ...this.#lookOf(ofAlgorithm[0]),
      points: pointsOf(ofAlgorithm),
    }));
  }

  #lookOf(run: RunResult): Pick<Line, 'name' | 'style'> {
    const name = showAlgorithm(run);
    return { name, style: this.#names.indexOf(name) };
  }
}

/** The axis of time, with the faults. */
function timeOf(runs: Runs): Pick<LineChart, 'x' | 'events'> {
  const durations = runs.map(({ durationSeconds }) => durationSeconds);
  // A restart can end after the load.
  const onAxis = (moments: readonly number[]): number =>
    Math.min(median(moments) / 1_000, Math.max(...durations));
  const events = (runs[0]?.faults ?? []).map((_, at, { length }) => ({
    x: onAxis(runs.flatMap(({ faults }) => faults[at]?.atMs ?? [])),
    until: onAxis(
      runs.map(({ faults, durationSeconds }) => faults[at]?.healedAtMs ?? 1_000 * durationSeconds),
    ),
    label: length === 1 ? 'fault' : String(at + 1),
  }));
  return { x: linearAxis('seconds', durations, 1), events };
}

function medianLatenciesOf({ slices }: RunResult, kind: Kind | undefined): Pick<Line, 'points' | 'breaks'> {
  const size = Math.ceil(slices.length / pointsMax);
  const points: Point[] = [];
  const breaks: number[] = [];
  let isBroken = false;
  for (let at = 0; at < slices.length; at += size) {
    const ms = medianOf(slices.slice(at, at + size), (slice) =>
      latencyOf(kind ? slice[`${kind}s`] : slice, 'p50Ms'),
    );
    if (ms !== null && isBroken && points.length > 0) breaks.push(points.length);
    if (ms !== null) points.push([(slices[at]?.atMs ?? 0) / 1_000, ms]);
    isBroken = ms === null;
  }
  return { points, breaks };
}

function valuesOf(lines: readonly Line[], axis: 0 | 1): number[] {
  return lines.flatMap(({ points }) => points.map((point) => point[axis]));
}

/** By the outage if there was a fault, and otherwise by throughput. */
function middleRepeat(repeats: readonly [RunResult, ...RunResult[]]): RunResult {
  const rank = (run: RunResult): number =>
    run.faults.length > 0 ? longestGapMs(run) : run.throughputPerSecond;
  const sorted = repeats.toSorted((one, other) => rank(one) - rank(other));
  return sorted[Math.floor(sorted.length / 2)] ?? repeats[0];
}

function ratesOf({ slices, durationSeconds }: RunResult): Point[] {
  const size = Math.ceil(slices.length / pointsMax);
  const points: Point[] = [];
  for (let at = 0; at < slices.length; at += size) {
    const fromMs = slices[at]?.atMs ?? 0;
    const untilMs = slices[at + size]?.atMs ?? durationSeconds * 1_000;
    const ok = slices.slice(at, at + size).reduce((sum, slice) => sum + slice.ok, 0);
    if (untilMs - fromMs >= sliceMsMin)
      points.push([(fromMs + untilMs) / 2_000, (ok * 1_000) / (untilMs - fromMs)]);
  }
  return points;
}

function percentilesOf(run: RunResult): LatencyPercentile[] {
  const { ok, failed, unknown } = run.operations;
  const hasFailed = (percentile: number): boolean => isAmongFailed(percentile, run.operations);
  return [
    ...measuredPercentiles(run).filter(({ percentile }) => !hasFailed(percentile)),
    ...percentilesFor(ok + failed + unknown)
      .filter(hasFailed)
      .map((percentile) => ({ percentile, ms: failedMs })),
  ];
}

/** Results of earlier versions have only the percentiles of their summary. */
function measuredPercentiles({ latencyPercentiles, latencyMs }: RunResult): readonly LatencyPercentile[] {
  const { p50, p90, p99, p999 } = latencyMs;
  const summary = [
    [50, p50],
    [90, p90],
    [99, p99],
    [99.9, p999],
  ] as const;
  return latencyPercentiles ?? summary.flatMap(([percentile, ms]) => (ms === null ? [] : { percentile, ms }));
}
