/** What `study` makes of its runs: one comparison of all experiments, its tables as Markdown, and the charts. */

import type { BenchResult, RunResult } from '../../measurement/result.ts';
import { chartFile } from '../../output/charts/chart-file.ts';
import type { LineChart } from '../../output/charts/line-chart.ts';
import { RunCharts } from '../../output/charts/run-charts.ts';
import { type ComparedPair, type Comparison, compareResults } from '../../output/compare/comparison.ts';
import { showMachine } from '../../output/figures.ts';
import { runsWithTimeouts, setupLines } from '../../output/setup.ts';
import { figureNames, showChange, showFigure } from '../../output/terminal/comparison-text.ts';
import { absent, showCount, showMs } from '../../platform/numbers.ts';
import { experimentOf, isStudied } from './experiments.ts';

/** A is Raft and B is Multi-Paxos. It is a single comparison, so that the correction covers every figure. */
export function studyComparison(result: BenchResult): Comparison {
  const sideOf = (algorithm: string) => ({
    ...result,
    file: algorithm,
    runs: result.runs.filter((run) => run.algorithm === algorithm),
  });
  const comparison = compareResults(sideOf('raft'), sideOf('multi-paxos'), isStudied);
  return { ...comparison, pairs: comparison.pairs.map((pair) => ({ ...pair, name: nameOf(pair) })) };
}

function nameOf({ b: { conditions } }: ComparedPair): string {
  const { faults, clients, 'accept-quorum': quorum } = conditions;
  if (quorum !== null) return `Three regions, accept quorum ${quorum}`;
  if (faults === 'none') return `Steady load, ${showCount(Number(clients))} in flight`;
  return faults === 'leader-kill' ? 'Failover, no follower lags' : 'Failover, one follower lags';
}

export function studyTables(result: BenchResult, { pairs, method }: Comparison): string {
  const { machine, commit, commandLine, diskSync } = result;
  const about = `Measured by \`${commandLine}\` at commit ${commit ?? 'unknown'} on ${showMachine(machine)}. The median sync took ${showMs(diskSync?.p50Ms ?? null)} ms. Figures are geometric means. The test is ${method}.`;
  const leaders = result.runs
    .filter((run) => experimentOf(run) === 'lagging')
    .map(({ algorithm, leaders = [] }) => `- ${algorithm}: ${leaders.join(', then ')}`);
  const elections = ['The leaders in the runs with a lagging follower:', leaders.toSorted().join('\n')];
  return `${[about, ...pairs.map(tableOf), ...elections].join('\n\n')}\n`;
}

function tableOf({ name, figures }: ComparedPair): string {
  const percent = (ratio: number): string => showChange(ratio).replace(/^[+-].*/, '$& %');
  const rows = figures.map((compared) => {
    const { figure, ratio, interval, change } = compared;
    return [
      figureNames[figure],
      showFigure(compared, 'a'),
      showFigure(compared, 'b'),
      ratio === null ? absent : percent(ratio),
      interval?.map(percent).join(' to ') ?? absent,
      /^(better|worse|higher|lower)$/.test(change) ? `**${change}**` : change,
    ];
  });
  const head = [name, 'Raft', 'Multi-Paxos', 'Change', '95 % interval', 'Multi-Paxos is'];
  const alignment = ['---', '--:', '--:', '--:', '--:', '---'];
  return [head, alignment, ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

export const chartNames = [
  'steady-load.svg',
  'lagging-follower.svg',
  'three-regions.svg',
  'flexible-quorums.svg',
] as const;

export function studyCharts(result: BenchResult): Record<(typeof chartNames)[number], string> {
  // An accept quorum of three of five nodes is the default, so that run is drawn as plain Multi-Paxos.
  const runs = runsWithTimeouts(result).map((run) =>
    run.acceptQuorum === 3 ? { ...run, acceptQuorum: undefined } : run,
  );
  const charts = new RunCharts(runs);
  const of = (experiment: string): RunResult[] => runs.filter((run) => experimentOf(run) === experiment);
  const withMajority = of('regions').filter(({ acceptQuorum }) => acceptQuorum === undefined);
  const file = (title: string, shown: RunResult[], chartOf: (shown: RunResult[]) => LineChart): string =>
    chartFile({ ...chartOf(shown), title }, setupLines(shown, result.seed));
  return {
    'steady-load.svg': file('Median latency with 1, 64 and 1,024 writes in flight', of('steady'), (shown) =>
      charts.latencyAgainstLoad(shown, 'p50'),
    ),
    'lagging-follower.svg': file(
      'Throughput when the leader dies while a follower lags',
      of('lagging'),
      (shown) => charts.throughputOverTime(shown),
    ),
    'three-regions.svg': file('Latency of five nodes in three regions', withMajority, (shown) =>
      charts.latencyDistribution(shown),
    ),
    'flexible-quorums.svg': file('Latency when two of five nodes accept a write', of('regions'), (shown) =>
      charts.latencyDistribution(shown),
    ),
  };
}
