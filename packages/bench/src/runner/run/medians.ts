/** Makes one row of the repeats of a measurement. */

import { latencyOf, storedLatencies } from '../../measurement/latencies.ts';
import type {
  LatencySummary,
  LimitRow,
  OperationCost,
  OperationCounts,
  RunResult,
} from '../../measurement/result.ts';
import { groupedBy, median, relativeDeviation } from '../../measurement/samples.ts';

/** A row whose figures are medians, and whose counts of operations are sums. */
export type Medians<Row> = Row & {
  /** The standard deviation of the throughput as a share of its mean; absent without repeats. */
  readonly noise?: number | undefined;
};

export function runMedians(runs: readonly RunResult[]): Medians<RunResult>[] {
  if (runs.every(({ repeat }) => repeat === undefined)) return [...runs];
  return groupedBy(runs, repeatKey).map((repeats) => {
    const [first] = repeats;
    const registerRatio = medianOf(repeats, (run) => run.registerRatio);
    const ratio = medianOf(repeats, (run) => run.baseline?.ratio);
    const verdicts = repeats.map(({ verified }) => verified);
    return {
      ...mediansOf(repeats),
      verified: verdicts.includes(false) ? false : verdicts.includes(null) ? null : true,
      cost: medianCost(repeats.flatMap(({ cost }) => cost ?? [])),
      limitRatio: medianOf(repeats, (run) => run.limitRatio),
      ...(registerRatio === null ? {} : { registerRatio }),
      ...(ratio === null || first.baseline === undefined ? {} : { baseline: { ...first.baseline, ratio } }),
    };
  });
}

function medianCost(costs: readonly OperationCost[]): OperationCost | undefined {
  if (costs.length === 0) return undefined;
  return {
    operations: costs.reduce((sum, { operations }) => sum + operations, 0),
    messages: median(costs.map(({ messages }) => messages)),
    bytes: median(costs.map(({ bytes }) => bytes)),
    syncs: medianOf(costs, ({ syncs }) => syncs),
  };
}

export function limitMedians(rows: readonly LimitRow[]): Medians<LimitRow>[] {
  if (rows.every(({ repeat }) => repeat === undefined)) return [...rows];
  return groupedBy(rows, ({ mode, clients, swept }) => JSON.stringify([mode, clients, swept])).map(mediansOf);
}

/** The same for the repeats of a run, and for no other run. */
export function repeatKey(run: RunResult): string {
  const { algorithm, acceptQuorum, workload, shards, span, clients, swept } = run;
  return JSON.stringify([algorithm, acceptQuorum, workload, shards, span, clients, swept]);
}

function mediansOf<Row extends RunResult | LimitRow>(repeats: readonly [Row, ...Row[]]): Medians<Row> {
  const total = (end: keyof OperationCounts): number =>
    repeats.reduce((sum, { operations }) => sum + operations[end], 0);
  const rates = repeats.map(({ throughputPerSecond }) => throughputPerSecond);
  const figures = {
    repeat: undefined,
    operations: { ok: total('ok'), failed: total('failed'), unknown: total('unknown') },
    throughputPerSecond: median(rates),
    cpuMicrosecondsPerOperation: medianOf(repeats, (row) => row.cpuMicrosecondsPerOperation),
    latencyMs: medianLatency(repeats.map((row) => row.latencyMs)),
    readLatencyMs: medianLatency(repeats.map((row) => row.readLatencyMs)),
    writeLatencyMs: medianLatency(repeats.map((row) => row.writeLatencyMs)),
    noise: repeats.length > 1 ? relativeDeviation(rates) : undefined,
  };
  return { ...repeats[0], ...figures };
}

function medianLatency(summaries: readonly (LatencySummary | undefined)[]): LatencySummary {
  const of = (name: Exclude<keyof LatencySummary, 'amongFailed'>): number | null =>
    medianOf(summaries, (summary) => latencyOf(summary, name));
  return storedLatencies({
    p50: of('p50'),
    p90: of('p90'),
    p99: of('p99'),
    p999: of('p999'),
    max: of('max'),
  });
}

export function medianOf<Row>(
  rows: readonly Row[],
  figure: (row: Row) => number | null | undefined,
): number | null {
  const values = rows.flatMap((row) => figure(row) ?? []);
  return values.length === 0 ? null : median(values);
}
