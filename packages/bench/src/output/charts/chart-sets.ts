/** Which charts a result has, in the report and as files. */
import { join } from 'node:path';
import type { BenchResult, RunResult } from '../../measurement/result.ts';
import { groupedBy } from '../../measurement/samples.ts';
import { showLayout } from '../../measurement/settings-text.ts';
import { writeTextFile } from '../../platform/result-file.ts';
import { showSwept } from '../../runner/run/sweep.ts';
import { workloadDefault } from '../../workloads/kinds.ts';
import { isMixed, isSplitOverTime, kinds, showAlgorithm, showLoad } from '../figures.ts';
import { runsWithTimeouts, setupLines } from '../setup.ts';
import { showSweepMethod, sweepAnswer } from '../sweep-answer.ts';
import { chartFile, panelsFile } from './chart-file.ts';
import type { LineChart } from './line-chart.ts';
import { RunCharts } from './run-charts.ts';
import { sweepPanels } from './sweep-chart.ts';

interface ChartSet {
  readonly setting: string;
  readonly runs: readonly RunResult[];
  readonly hasRivals: boolean;
  /** Empty with a single load. */
  readonly againstLoad: readonly LineChart[];
  readonly loads: readonly {
    readonly load: string;
    readonly runs: readonly RunResult[];
    /** What the marks in the charts over time stand for. */
    readonly faults: readonly string[];
    readonly overTime: readonly LineChart[];
    readonly distribution: LineChart;
  }[];
}

/** Runs share axes only if nothing but the algorithm and the load tells them apart. */
export function chartSets(runs: readonly RunResult[]): ChartSet[] {
  const charts = new RunCharts(runs);
  return groupedBy(runs, settingOf).map((alike) => {
    const loads = groupedBy(alike, (run) => showLoad(run));
    const shownKinds = alike.some(isMixed) ? kinds : [undefined];
    const kindsOverTime = alike.some(isSplitOverTime) ? kinds : [undefined];
    const againstLoad = (at: 'p50' | 'p99') =>
      shownKinds.map((kind) => charts.latencyAgainstLoad(alike, at, kind));
    return {
      setting: settingOf(alike[0]),
      runs: alike,
      hasRivals: new Set(alike.map(showAlgorithm)).size > 1,
      againstLoad: loads.length > 1 ? (['p50', 'p99'] as const).flatMap(againstLoad) : [],
      loads: loads.map((ofLoad) => ({
        load: showLoad(ofLoad[0]),
        runs: ofLoad,
        faults: ofLoad[0].faults.map(({ kind }, at) => `fault ${at + 1}: ${kind}`),
        overTime: [
          charts.throughputOverTime(ofLoad),
          ...kindsOverTime.map((kind) => charts.latencyOverTime(ofLoad, kind)),
        ],
        distribution: charts.latencyDistribution(ofLoad),
      })),
    };
  });
}

function settingOf({ workload = workloadDefault, shards, span, swept = {} }: RunResult): string {
  const { rate: _rate, ...others } = swept;
  return [workload, ...showLayout({ shards, span }), ...showSwept({ swept: others })].join(', ');
}

/**
 * Names each file after the title of its chart, with a number if several share it. A sweep also gets `sweep.svg`.
 * @throws CodedError `ERR_DISK_FULL` or `ERR_DISK_FAILED`
 */
export function writeCharts(result: BenchResult, folder: string): void {
  const runs = runsWithTimeouts(result);
  const setupOf = (shown: { readonly runs: readonly RunResult[] }): string[] =>
    setupLines(shown.runs, result.seed);
  const answer = sweepAnswer(runs);
  if (answer !== undefined) {
    const notes = [...setupOf({ runs }), showSweepMethod(answer)];
    writeTextFile(
      join(folder, 'sweep.svg'),
      panelsFile(`Sweep of ${answer.option}`, sweepPanels(answer), notes),
    );
  }
  const all = chartSets(runs).flatMap((set) => [
    ...set.againstLoad.map((chart) => ({ chart, notes: [set.setting, ...setupOf(set)] })),
    ...set.loads.flatMap((one) =>
      [...one.overTime, one.distribution].map((chart) => ({
        chart,
        notes: [`${set.setting}, ${one.load}`, ...setupOf(one), ...one.faults],
      })),
    ),
  ]);
  for (const alike of groupedBy(all, ({ chart }) => chart.title)) {
    for (const [at, { chart, notes }] of alike.entries()) {
      const name = `${chart.title.toLowerCase().replaceAll(/\W+/g, '-')}${alike.length > 1 ? `-${at + 1}` : ''}`;
      writeTextFile(join(folder, `${name}.svg`), chartFile(chart, notes));
    }
  }
}
