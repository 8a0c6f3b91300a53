/** The results of `run` and `limit` as tables for the terminal. */

import { latencyOf } from '../../measurement/latencies.ts';
import type { LimitRow, RunResult } from '../../measurement/result.ts';
import { terminalWidth, wrapped } from '../../platform/lines.ts';
import {
  absent,
  showCost,
  showCount,
  showMicroseconds,
  showMs,
  showNoise,
  showShare,
} from '../../platform/numbers.ts';
import { type Column, figure, label, renderTable } from '../../platform/table.ts';
import { limitMedians, type Medians, repeatKey, runMedians } from '../../runner/run/medians.ts';
import { showSwept } from '../../runner/run/sweep.ts';
import { type Breakdown, latencyBreakdowns } from '../breakdowns.ts';
import {
  beforeFaultsName,
  findingsOf,
  isMixed,
  notesOfRun,
  type SplitLatency,
  showFault,
  showLongestOutage,
  showProperty,
  showRunName,
  showUsualPause,
  showVerdict,
  splitLatencies,
} from '../figures.ts';
import { showSpread } from '../spread.ts';
import { errorsIn, type SweepAnswer, type SweepRow, showSweepMethod, spreadIn } from '../sweep-answer.ts';

const latencyColumns: readonly Column<Pick<RunResult, 'latencyMs'>>[] = [
  figure('p50\nms', ({ latencyMs }) => showMs(latencyOf(latencyMs, 'p50'))),
  figure('p99\nms', ({ latencyMs }) => showMs(latencyOf(latencyMs, 'p99'))),
  figure('max\nms', ({ latencyMs }) => showMs(latencyOf(latencyMs, 'max'))),
];

export const splitLatencyColumns: readonly Column<SplitLatency>[] = splitLatencies.map(({ name, of }) =>
  figure(`${name.replace(' ', '\n')} ms`, (row) => showMs(of(row))),
);

export const algorithmColumn: Column<Pick<RunResult, 'algorithm'>> = label('algorithm', (row) =>
  row.algorithm.replaceAll(':', '\n  :'),
);

export const clientsColumn: Column<Pick<RunResult, 'clients'>> = figure('clients', ({ clients }) =>
  showCount(clients),
);

type Speeds = Medians<RunResult | LimitRow>;

const rateColumn: Column<Speeds> = figure('ok/s', (row) => showCount(Math.round(row.throughputPerSecond)));

const noiseColumn: Column<Speeds> = figure('±\n%', ({ noise }) => showNoise(noise));

const speedColumns = (rows: readonly Speeds[]): readonly Column<Speeds>[] => [
  rateColumn,
  ...(rows.some(({ noise }) => noise !== undefined) ? [noiseColumn] : []),
  ...latencyColumns,
  figure('CPU\nµs/op', (row) => showMicroseconds(row.cpuMicrosecondsPerOperation)),
];

const nameColumn: Column<RunResult> = label('algorithm', (run) => stacked(showRunName(run)));

/** A long name takes several lines, which leaves the width to the figures. */
function stacked(name: string, breaks = / |(?=[+:])/): string {
  return name
    .split(', ')
    .flatMap((part) => (part.length > nameWidthMax ? part.split(breaks) : part))
    .join('\n  ');
}

const nameWidthMax = 16;

const outcomeColumns: readonly Column<RunResult>[] = [
  figure('failed', ({ operations }) => showCount(operations.failed)),
  figure('unknown', ({ operations }) => showCount(operations.unknown)),
];

const costColumns: readonly Column<RunResult>[] = (['messages', 'bytes', 'syncs'] as const).map((name) =>
  figure(`${name}\nper op`, ({ cost }) => showCost(cost?.[name])),
);

type Judged = Pick<RunResult, 'workload' | 'verified'>;

export function verdictColumn(rows: readonly Judged[]): Column<Judged> {
  return label(showProperty(rows), ({ verified }) => showVerdict(verified));
}

const limitShareColumn: Column<RunResult> = figure('of limit', ({ limitRatio }) => showShare(limitRatio));

/** Tables of speeds, outcomes and costs, with a row for each run; below them a line for each fault, with the outage that it caused, and the notes. */
export function runTable(runs: readonly RunResult[]): string {
  const rows = runMedians(runs);
  const hasLimit = runs.some(({ limitRatio }) => limitRatio !== null);
  const names = [nameColumn, clientsColumn];
  const outcomes = [...outcomeColumns, verdictColumn(runs), ...(hasLimit ? [limitShareColumn] : [])];
  const nameOf = namesAmong(runs);
  const faults = runs.flatMap((run) => faultLines(run).map((line) => `  ${nameOf(run)}: ${line}`));
  const notes = noteLines(withMedianShares(runs, rows), (run) => [...findingsOf(run), ...notesOfRun(run)]);
  const lines = [
    ...latencyBreakdowns(runs).map((one) => breakdownTable(one, nameOf)),
    ...recordingLine(runs),
    ...(faults.length === 0 ? [] : ['faults, and the outage after each:', ...faults]),
    ...(notes.length === 0 ? [] : ['notes:', ...notes]),
  ];
  const hasCosts = rows.some(({ cost }) => cost !== undefined);
  const tables = [
    speedColumns(rows),
    ...(rows.some(isMixed) ? [splitLatencyColumns] : []),
    outcomes,
    ...(hasCosts ? [costColumns] : []),
  ];
  return wrapped([...tables.map((columns) => renderTable(names, columns, rows)), ...lines].join('\n'));
}

function faultLines({ beforeFaults, faults }: RunResult): string[] {
  const before = beforeFaults ? [`${beforeFaultsName}: ${showUsualPause(beforeFaults.usualPauseMs)}`] : [];
  return [...before, ...faults.map(showFault)];
}

function breakdownTable({ title, by, heads, rows }: Breakdown, nameOf: (run: RunResult) => string): string {
  type Row = (typeof rows)[number];
  const names = [
    label<Row>('algorithm', ({ run }) => stacked(nameOf(run))),
    label<Row>(by, ({ part }) => stacked(part, /(?=[+:])/)),
  ];
  const columns = heads.map((head, at) =>
    figure<Row>(head.replace(' ', '\n'), ({ cells }) => cells[at] ?? absent),
  );
  return `${title.toLowerCase()}:\n${renderTable(names, columns, rows)}`;
}

/** One table with the main figures. Repeats are shown by their medians, but by their longest outage. */
export function summaryTable(runs: readonly RunResult[]): string {
  const nameOf = namesAmong(runs);
  const outageOf = (row: RunResult): string => {
    const faults = runs.flatMap((run) => (repeatKey(run) === repeatKey(row) ? run.faults : []));
    return faults.length === 0 ? absent : showLongestOutage(faults);
  };
  const columns = [
    rateColumn,
    ...splitLatencyColumns.filter(({ head }) => head.includes('p50')),
    figure('longest\noutage', outageOf),
    verdictColumn(runs),
  ];
  return renderTable<RunResult>(
    [label('algorithm', (run) => stacked(nameOf(run)))],
    columns,
    runMedians(runs),
  );
}

/** A row for each value and algorithm. The range of the repeats stands below each median. */
export function sweepTable(answer: SweepAnswer): string {
  const { option, figures, rows } = answer;
  const names = [
    label<SweepRow>(option.replaceAll('-', '\n'), ({ value }) => stacked(value, /(?=[+:;])/)),
    label<SweepRow>('algorithm', ({ name }) => stacked(name)),
  ];
  const columns = figures.map((one) =>
    figure<SweepRow>(
      one.unit === 'ok/s' ? one.unit : `${one.name} ${one.unit}`.trim().replace(' ', '\n'),
      (row) => Object.values(showSpread(spreadIn(row, one), one.show)).join('\n'),
    ),
  );
  const errors = figure<SweepRow>('errors\nin all', (row) => showCount(errorsIn(row)));
  const hasErrors = rows.some((row) => errorsIn(row) > 0);
  return `${renderTable(names, hasErrors ? [...columns, errors] : columns, rows)}\n${showSweepMethod(answer)}`;
}

/** What it cost the clients to record a history, if they did. */
function recordingLine(runs: readonly RunResult[]): string[] {
  const costs = runs.flatMap(({ recordingMicrosecondsPerOperation: cost }) =>
    cost === undefined ? [] : [cost],
  );
  if (costs.length === 0) return [];
  const range = [...new Set([Math.min(...costs), Math.max(...costs)].map(showMicroseconds))].join(' to ');
  return [`recording the history took ${range} µs of the CPU time of an operation`];
}

/** Repeats get one name and the same shares, so that what they have in common is said once. */
function withMedianShares(runs: readonly RunResult[], rows: readonly RunResult[]): RunResult[] {
  const medians = new Map(rows.map((row) => [repeatKey(row), row]));
  return runs.map((run) => {
    if (run.repeat === undefined) return run;
    const { registerRatio, baseline } = medians.get(repeatKey(run)) ?? run;
    return {
      ...run,
      ...(registerRatio && { registerRatio }),
      ...(baseline && { baseline }),
      repeat: undefined,
    };
  });
}

/** Every note only once, with the names of its runs. */
export function noteLines(runs: readonly RunResult[], notesFor: (run: RunResult) => string[]): string[] {
  const nameOf = namesAmong(runs);
  const names = new Map<string, Set<string>>();
  for (const run of runs) {
    for (const note of notesFor(run))
      names.set(note, (names.get(note) ?? new Set<string>()).add(nameOf(run)));
  }
  const all = new Set(runs.map(nameOf)).size;
  const notes = [...names].map(([note, about]) => ({
    note,
    name: about.size === all && all > 1 ? 'all' : [...about].join('; '),
  }));
  const lines = notes.map(({ name, note }) => `  ${name}: ${note}`);
  if (lines.every((line) => line.length <= terminalWidth)) return lines;
  return [...new Set(notes.map(({ name }) => name))].flatMap((heading) => [
    `  ${heading}:`,
    ...notes.flatMap(({ name, note }) => (name === heading ? `    ${note}` : [])),
  ]);
}

/** Names a run, with its load if the runs have several. */
function namesAmong(runs: readonly RunResult[]): (run: RunResult) => string {
  const hasOneLoad = new Set(runs.map(({ clients }) => clients)).size === 1;
  return (run) => (hasOneLoad ? showRunName(run) : `${showRunName(run)} with ${showCount(run.clients)}`);
}

/** A row for each load, with opaque and with decoded commands. */
export function limitTable(measured: readonly LimitRow[]): string {
  const rows = limitMedians(measured);
  const mode: Column<LimitRow> = label('commands', (row) =>
    stacked([row.mode, ...showSwept(row)].join(', ')),
  );
  return renderTable<LimitRow>([mode, clientsColumn], speedColumns(rows), rows);
}
