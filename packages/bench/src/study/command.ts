/** `quorate-bench study`: measures Raft against Multi-Paxos, and writes the charts and tables of the manual's page. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { optionInvalid } from '@quorate/core';
import { Command } from 'commander';
import { runsCsv } from '../csv.ts';
import { reportFailures } from '../define-measurement.ts';
import { describeContext } from '../machine.ts';
import { count, option, seedMax } from '../options.ts';
import { writeReport } from '../report/page.ts';
import type { BenchResult } from '../result.ts';
import { requireWritable, writeJsonFile, writeTextFile } from '../result-file.ts';
import type { Measured } from '../run/measure-runs.ts';
import { measureWithBar } from '../run/measure-with-bar.ts';
import { planSeries } from '../run/series.ts';
import { failedRuns } from '../run/verdict.ts';
import { comparisonText } from '../terminal/comparison-text.ts';
import { print } from '../terminal/lines.ts';
import { experimentOptions } from './experiments.ts';
import { chartNames, studyCharts, studyComparison, studyTables } from './findings.ts';

interface StudyFlags {
  readonly out: string;
  readonly repeat?: number;
  readonly quick?: true;
  readonly seed: number;
  readonly json?: string;
}

const repeatsDefault = 5;

const notes = `
The experiments are a steady load, a failover with and without a lagging
follower, and five nodes in three regions with majority and flexible quorums.
They take about four minutes, and need an otherwise idle machine.

The folder gets four SVG charts, tables.md, report.html, runs.csv and
result.json. Files with these names are replaced.

Exit code:
  0  success, whichever algorithm was faster
  1  a run acknowledged nothing, or lost its quorum
  2  invalid usage, or an error such as a full disk`;

export function studyCommand(): Command {
  return new Command('study')
    .description('Measure Raft against Multi-Paxos, and report where they differ beyond noise.')
    .option('--out <folder>', 'write the charts, tables and results to this folder', 'study')
    .addOption(option('--repeat <count>', `repeats of each run (default: ${repeatsDefault})`, count(1, 100)))
    .option('--quick', 'only try the command, with very short runs and one repeat')
    .addOption(option('--seed <number>', 'seed for keys and operations', count(0, seedMax), '1'))
    .option('--json <file>', 'write the full result to this file instead of result.json')
    .addHelpText('after', notes)
    .action(study);
}

async function study(flags: StudyFlags): Promise<void> {
  const { out, seed, quick = false, repeat = quick ? 1 : repeatsDefault } = flags;
  const { json = join(out, 'result.json') } = flags;
  const [tables, report, csv] = [join(out, 'tables.md'), join(out, 'report.html'), join(out, 'runs.csv')];
  const files = [tables, report, csv, ...chartNames.map((name) => join(out, name))];
  makeFolder(out);
  for (const file of files) requireWritable('--out', file);
  requireWritable(flags.json === undefined ? '--out' : '--json', json, files);

  const context = { ...describeContext(process.argv.slice(2)), seed };
  const series = planSeries(experimentOptions(seed, quick), repeat);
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

/** @throws CodedError `ERR_OPTION_INVALID` */
function makeFolder(path: string): void {
  try {
    mkdirSync(path, { recursive: true });
  } catch (error) {
    throw optionInvalid('--out', path, `a writable folder (${(error as NodeJS.ErrnoException).code})`);
  }
}
