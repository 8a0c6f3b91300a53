/** `quorate-bench study`: measures Raft against Multi-Paxos, or repeats published experiments. */
import { join } from 'node:path';
import { Command } from 'commander';
import { disturbanceOptions, type LinkFlags, linksOf } from '../../conditions/latency/link-options.ts';
import { describeContext } from '../../measurement/machine.ts';
import type { BenchResult } from '../../measurement/result.ts';
import { simulatedNote } from '../../measurement/settings-text.ts';
import { barChartFile } from '../../output/charts/chart-file.ts';
import { runsCsv } from '../../output/csv.ts';
import { writeReport } from '../../output/report/page.ts';
import { comparisonText } from '../../output/terminal/comparison-text.ts';
import { measureWithBar } from '../../output/terminal/measure-with-bar.ts';
import { failedRuns } from '../../output/terminal/verdict.ts';
import { print } from '../../platform/lines.ts';
import { count, list, oneOf, option, seedMax } from '../../platform/options.ts';
import { withProgress } from '../../platform/progress.ts';
import { requireFolder, requireWritable, writeJsonFile, writeTextFile } from '../../platform/result-file.ts';
import type { Measured } from '../../runner/run/measure-runs.ts';
import { planSeries } from '../../runner/run/series.ts';
import { reportFailures } from '../define-measurement.ts';
import { experimentOptions } from './experiments.ts';
import { chartNames, studyCharts, studyComparison, studyTables } from './findings.ts';
import { papersPage, papersText } from './papers/presentation.ts';
import { papers, repeatPapers } from './papers/repeat-papers.ts';

interface StudyFlags extends Pick<LinkFlags, 'jitter' | 'loss'> {
  readonly paper?: readonly string[];
  readonly out: string;
  readonly repeat?: number;
  readonly quick?: true;
  readonly seed: number;
  readonly json?: string;
}

const repeatsDefault = 5;
const paperRepeatsDefault = 3;
const paperNames = [...papers.map(({ name }) => name), 'all'];

const notes = `
The experiments are a steady load, a failover with and without a lagging
follower, and five nodes in three regions with majority and flexible quorums.
They take about four minutes, and need an otherwise idle machine. --jitter and
--loss apply to the regions, and with --paper to every experiment.

The folder gets four SVG charts, tables.md, report.html, runs.csv and
result.json. Files with these names are replaced.

--paper tests papers instead, in simulated time: a seed gives identical figures,
and CPU time is not modelled. elections, connectivity and slow-leaders repeat
published experiments; the others test what we expect from a paper's argument.
Each shows the claims, our results and the equivalent commands. The folder gets
one SVG chart for each, report.html and result.json. All six take a few minutes.

Exit code:
  0  success, whichever algorithm was faster and whichever claim held
  1  a run acknowledged nothing, lost its quorum, or failed a check
  2  invalid usage, or an error such as a full disk`;

export function studyCommand(): Command {
  const command = new Command('study');
  for (const one of disturbanceOptions()) command.addOption(one);
  return command
    .description('Measure Raft against Multi-Paxos, or repeat published experiments.')
    .addOption(option('--paper <list>', `papers to test: ${paperNames.join(', ')}`, list(oneOf(paperNames))))
    .option('--out <folder>', 'write the charts, tables and results to this folder', 'study')
    .addOption(
      option(
        '--repeat <count>',
        `repeats of each run (default: ${repeatsDefault}; ${paperRepeatsDefault} with --paper)`,
        count(1, 100),
      ),
    )
    .option('--quick', 'one repeat and, without --paper, very short runs')
    .addOption(option('--seed <number>', 'seed for keys and operations', count(0, seedMax), '1'))
    .option('--json <file>', 'write the full result to this file instead of result.json')
    .addHelpText('after', notes)
    .action((flags: StudyFlags) =>
      flags.paper === undefined ? study(flags) : studyPapers(flags, flags.paper),
    );
}

async function study(flags: StudyFlags): Promise<void> {
  const { out, seed, quick = false, repeat = quick ? 1 : repeatsDefault } = flags;
  const [tables, csv] = [join(out, 'tables.md'), join(out, 'runs.csv')];
  const { json, report } = prepareFolder(flags, [tables, csv, ...chartNames.map((name) => join(out, name))]);

  const context = { ...describeContext(process.argv.slice(2)), seed };
  const series = planSeries(experimentOptions(seed, quick, linksOf(flags)), repeat);
  const keepUnfinished = (measured: Measured): void =>
    writeJsonFile(json, { ...context, ...measured, incomplete: true } satisfies BenchResult);
  const result: BenchResult = { ...context, ...(await measureWithBar(series, keepUnfinished)) };
  writeJsonFile(json, result);
  writeTextFile(csv, runsCsv(result));
  writeReport(result, report);
  const comparison = studyComparison(result);
  writeTextFile(tables, studyTables(result, comparison));
  for (const [name, chart] of Object.entries(studyCharts(result))) writeTextFile(join(out, name), chart);

  print(comparisonText(comparison));
  print(`charts, tables and results: ${out}`);
  reportFailures(failedRuns(result.runs, series));
}

async function studyPapers(flags: StudyFlags, names: readonly string[]): Promise<void> {
  const { out, seed, quick = false, repeat: repeats = quick ? 1 : paperRepeatsDefault } = flags;
  const chosen = papers.filter(({ name }) => names.includes(name) || names.includes('all'));
  const chartPath = ({ name }: { readonly name: string }): string => join(out, `${name}.svg`);
  const { json, report } = prepareFolder(flags, chosen.map(chartPath));

  const context = { ...describeContext(process.argv.slice(2)), seed, note: simulatedNote };
  const result = await withProgress((progress) =>
    repeatPapers(chosen, { seed, repeats, links: linksOf(flags) }, progress),
  );
  writeJsonFile(json, { ...context, ...result });
  writeTextFile(report, papersPage(result.papers, result.failures));
  for (const paper of result.papers)
    writeTextFile(chartPath(paper), barChartFile(paper.chart, simulatedNote));

  print(papersText(result.papers));
  print(`charts, report and results: ${out}`);
  reportFailures(result.failures);
}

/** @throws CodedError `ERR_OPTION_INVALID` unless the result, the report and the other files can be written */
function prepareFolder(flags: StudyFlags, others: readonly string[]) {
  const { out, json = join(out, 'result.json') } = flags;
  requireFolder('--out', out);
  const report = join(out, 'report.html');
  const files = [report, ...others];
  for (const file of files) requireWritable('--out', file);
  requireWritable(flags.json === undefined ? '--out' : '--json', json, files);
  return { json, report };
}
