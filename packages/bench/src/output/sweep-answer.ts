/** The answer of a sweep: the main figures of each algorithm against the swept option, with their spread. */

import { failedMs, latencyOf } from '../measurement/latencies.ts';
import type { RunResult } from '../measurement/result.ts';
import { groupedBy } from '../measurement/samples.ts';
import { showLayout } from '../measurement/settings-text.ts';
import { showCount, showMs } from '../platform/numbers.ts';
import { repeatKey } from '../runner/run/medians.ts';
import { showSwept } from '../runner/run/sweep.ts';
import { kinds, showAlgorithm, sideBySide } from './figures.ts';
import { outageMsOf, type Spread, showOutageMs, spreadOf } from './spread.ts';

export interface SweptFigure {
  readonly name: string;
  readonly unit: string;
  readonly scale: 'outage' | 'latency' | 'count';
  readonly of: (run: RunResult) => number | null | undefined;
  readonly show: (value: number) => string;
}

export interface SweepRow {
  /** The value of the swept option, as it was typed. */
  readonly value: string;
  /** The algorithm, and whatever else tells apart the runs with one value. */
  readonly name: string;
  readonly repeats: readonly [RunResult, ...RunResult[]];
}

export interface SweepAnswer {
  /** The first swept option that has several values. */
  readonly option: string;
  readonly values: readonly string[];
  /** Only those that some run has measured. */
  readonly figures: readonly SweptFigure[];
  readonly rows: readonly SweepRow[];
}

/** A cluster that never served gets no fault, and must not drop out of the median for that. */
function outageOf({ operations, faults }: RunResult): number | undefined {
  return operations.ok === 0 ? failedMs : outageMsOf(faults);
}

const figures: readonly SweptFigure[] = [
  { name: 'outage', unit: 'ms', scale: 'outage', of: outageOf, show: showOutageMs },
  { name: 'false elections', unit: '', scale: 'count', of: (run) => run.falseElections, show: showCount },
  ...kinds.map(
    (kind): SweptFigure => ({
      name: `${kind} p50`,
      unit: 'ms',
      scale: 'latency',
      of: (run) => latencyOf(run[`${kind}LatencyMs`], 'p50'),
      show: showMs,
    }),
  ),
  {
    name: 'throughput',
    unit: 'ok/s',
    scale: 'count',
    of: (run) => run.throughputPerSecond,
    show: (rate) => showCount(Math.round(rate)),
  },
];

/** For the options that take a list, `swept` holds the whole list, and only the run knows its own value. */
const listed: Readonly<Record<string, (run: RunResult) => string | number | undefined>> = {
  // The algorithms are the lines of the chart.
  algorithm: () => '',
  'accept-quorum': (run) => run.acceptQuorum ?? 'majority',
  workload: (run) => run.workload,
  shards: (run) => run.shards,
  span: (run) => run.span,
  clients: (run) => run.clients,
};

/** Undefined unless the runs differ in a swept option. */
export function sweepAnswer(runs: readonly RunResult[]): SweepAnswer | undefined {
  const valueIn = (run: RunResult, name: string): string =>
    String((name in listed ? listed[name]?.(run) : run.swept?.[name]) ?? 'none');
  const valuesOf = (name: string): string[] => [...new Set(runs.map((run) => valueIn(run, name)))];
  const option = Object.keys(runs[0]?.swept ?? {}).find((name) => valuesOf(name).length > 1);
  if (option === undefined) return undefined;
  const groups = groupedBy(runs, repeatKey);
  const settings = groups.map(([run]) => settingsBeside(option, run));
  const isShared = (setting: string): boolean => settings.every((all) => all.includes(setting));
  const rows = groups.map((repeats, at) => {
    const [run] = repeats;
    const algorithm = option === 'accept-quorum' ? run.algorithm : showAlgorithm(run);
    const name = [algorithm, ...(settings[at] ?? []).filter((one) => !isShared(one))].join(', ');
    return { value: valueIn(run, option), name, repeats };
  });
  return {
    option,
    values: valuesOf(option),
    figures: figures.filter(({ of }) => spreadOf(runs.map(of)) !== undefined),
    rows: groupedBy(rows, ({ value }) => value).flatMap((alike) =>
      sideBySide(alike, ({ repeats }) => repeats[0]),
    ),
  };
}

function settingsBeside(option: string, run: RunResult): string[] {
  const { [option]: _value, ...swept } = run.swept ?? {};
  const unless = <T>(name: string, value: T): T | undefined => (name === option ? undefined : value);
  return [
    unless('workload', run.workload) ?? [],
    showLayout({ shards: unless('shards', run.shards), span: unless('span', run.span) }),
    unless('clients', `${showCount(run.clients)} outstanding`) ?? [],
    showSwept({ swept }),
  ].flat();
}

export function spreadIn({ repeats }: SweepRow, { of }: SweptFigure): Spread | undefined {
  return spreadOf(repeats.map(of));
}

export function errorsIn({ repeats }: SweepRow): number {
  return repeats.reduce((sum, { operations }) => sum + operations.failed + operations.unknown, 0);
}

/** How to read the table and the chart. */
export function showSweepMethod({ rows, figures: shown }: SweepAnswer): string {
  const repeats = Math.max(...rows.map((row) => row.repeats.length));
  return [
    repeats === 1
      ? 'Each figure is of one run. Use --repeat 5 to see the spread.'
      : `Medians of ${repeats} repeats, with the lowest and the highest value.`,
    ...(shown.some(({ scale }) => scale === 'outage') ? ['The outage of a run is its longest.'] : []),
  ].join(' ');
}
