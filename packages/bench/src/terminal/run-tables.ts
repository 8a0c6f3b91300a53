/** The results of `run` and `limit` as tables for the terminal. */

import {
  findingsOf,
  notesOf,
  showCount,
  showFault,
  showMicroseconds,
  showMs,
  showProperty,
  showRunName,
  showShare,
  showVerdict,
} from '../report/figures.ts';
import type { LimitRow, RunResult } from '../result.ts';
import { terminalWidth, wrapped } from './lines.ts';
import { type Column, renderTable } from './table.ts';

const latencyColumns: readonly Column<Pick<RunResult, 'latencyMs'>>[] = [
  { head: 'p50\nms', align: 'right', cell: ({ latencyMs }) => showMs(latencyMs.p50) },
  { head: 'p99\nms', align: 'right', cell: ({ latencyMs }) => showMs(latencyMs.p99) },
  { head: 'max\nms', align: 'right', cell: ({ latencyMs }) => showMs(latencyMs.max) },
];

export const clientsColumn: Column<Pick<RunResult, 'clients'>> = {
  head: 'clients',
  align: 'right',
  cell: ({ clients }) => showCount(clients),
};

const speedColumns: readonly Column<RunResult | LimitRow>[] = [
  { head: 'ok/s', align: 'right', cell: (row) => showCount(Math.round(row.throughputPerSecond)) },
  ...latencyColumns,
  { head: 'CPU\nµs/op', align: 'right', cell: (row) => showMicroseconds(row.cpuMicrosecondsPerOperation) },
];

const nameColumn: Column<RunResult> = {
  head: 'algorithm',
  align: 'left',
  cell: (run) => stacked(showRunName(run)),
};

/** A long name takes several lines, which leaves the width to the figures. */
function stacked(name: string): string {
  const [first = '', ...layout] = name.split(', ');
  return [...(first.length > nameWidthMax ? first.split(' ') : [first]), ...layout].join('\n  ');
}

const nameWidthMax = 16;

const outcomeColumns: readonly Column<RunResult>[] = [
  { head: 'failed', align: 'right', cell: ({ operations }) => showCount(operations.failed) },
  { head: 'unknown', align: 'right', cell: ({ operations }) => showCount(operations.unknown) },
];

type Judged = Pick<RunResult, 'workload' | 'verified'>;

export function verdictColumn(rows: readonly Judged[]): Column<Judged> {
  return { head: showProperty(rows), align: 'left', cell: ({ verified }) => showVerdict(verified) };
}

const limitShareColumn: Column<RunResult> = {
  head: 'of limit',
  align: 'right',
  cell: ({ limitRatio }) => showShare(limitRatio),
};

/** A table of speeds and one of outcomes, with a row for each run; below them a line for each fault, with the outage that it caused, and the notes. */
export function runTable(runs: readonly RunResult[]): string {
  const hasLimit = runs.some(({ limitRatio }) => limitRatio !== null);
  const names = [nameColumn, clientsColumn];
  const outcomes = [...outcomeColumns, verdictColumn(runs), ...(hasLimit ? [limitShareColumn] : [])];
  const faults = runs.flatMap((run) =>
    run.faults.map((fault) => `  ${nameOf(run, runs)}: ${showFault(fault)}`),
  );
  const notes = noteLines(runs);
  const lines = [
    ...recordingLine(runs),
    ...(faults.length === 0
      ? []
      : ['faults, and the time to the first acknowledgement after each:', ...faults]),
    ...(notes.length === 0 ? [] : ['notes:', ...notes]),
  ];
  return wrapped(
    [renderTable(names, speedColumns, runs), renderTable(names, outcomes, runs), ...lines].join('\n'),
  );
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

/** Every note only once, with the names of its runs. */
function noteLines(runs: readonly RunResult[]): string[] {
  const names = new Map<string, string[]>();
  for (const run of runs) {
    for (const note of [...findingsOf(run), ...notesOf(run)])
      names.set(note, [...(names.get(note) ?? []), nameOf(run, runs)]);
  }
  const notes = [...names].map(([note, about]) => ({
    note,
    name: about.length === runs.length && about.length > 1 ? 'all' : about.join('; '),
  }));
  const lines = notes.map(({ name, note }) => `  ${name}: ${note}`);
  if (lines.every((line) => line.length <= terminalWidth)) return lines;
  return [...new Set(notes.map(({ name }) => name))].flatMap((heading) => [
    `  ${heading}:`,
    ...notes.flatMap(({ name, note }) => (name === heading ? `    ${note}` : [])),
  ]);
}

/** With the load, if several runs have the same name. */
function nameOf(run: RunResult, runs: readonly RunResult[]): string {
  const name = showRunName(run);
  const isOnly = runs.filter((other) => showRunName(other) === name).length === 1;
  return isOnly ? name : `${name} with ${showCount(run.clients)}`;
}

/** A row for each load, with opaque and with decoded commands. */
export function limitTable(rows: readonly LimitRow[]): string {
  const mode: Column<LimitRow> = { head: 'commands', align: 'left', cell: (row) => row.mode };
  return renderTable([mode, clientsColumn], speedColumns, rows);
}
