/** The result of `peers`: its shape in `--json` (fields are added, never renamed), and its tables. */
import { notesOf, showCount, showMs, showOperations, showProperty, showVerdict } from '../report/figures.ts';
import { plainTable } from '../report/table.ts';
import type { ResultContext, RunResult, WriteAudit } from '../result.ts';
import type { RunConditions } from '../run/plan.ts';

export type PeerConditions = Omit<RunConditions, 'ratePerSecond' | 'faults'>;

export interface PeerFigures
  extends Pick<
    RunResult,
    | 'durationSeconds'
    | 'operations'
    | 'throughputPerSecond'
    | 'latencyMs'
    | 'errors'
    | 'verified'
    | 'verdictNote'
  > {
  readonly audit: WriteAudit | null;
}

/** One system under one load: its figures, or what to install, or why it could not be measured. */
export type PeerRow = { readonly system: string; readonly workload: string; readonly clients: number } & (
  | PeerFigures
  | { readonly install: string }
  | { readonly failure: string }
);

export interface PeersResult extends ResultContext {
  readonly conditions: PeerConditions;
  readonly rows: readonly PeerRow[];
}

/** A table for each workload, within 80 columns. */
export function peerTables({ conditions, rows }: Pick<PeersResult, 'conditions' | 'rows'>): string {
  const blocks = [...new Set(rows.map(({ workload }) => workload))].map((workload) => {
    const own = rows.filter((row) => row.workload === workload);
    return [
      `${workload}: ${showOperations({ ...conditions, workload })}`,
      tableOf(own),
      ...own.flatMap(noteLines),
    ].join('\n');
  });
  return blocks.join('\n\n');
}

function tableOf(rows: readonly PeerRow[]): string {
  const table = plainTable([
    { head: 'system', align: 'left' },
    ...['clients', 'ok/s', 'p50 ms', 'p99 ms'].map((head) => ({ head, align: 'right' as const })),
    { head: showProperty(rows), align: 'left' },
  ]);
  const missing = new Map<string, string>();
  for (const row of rows) {
    if ('install' in row) missing.set(row.system, row.install);
    else if ('failure' in row)
      table.push([row.system, showCount(row.clients), { content: 'failed', colSpan: 4, hAlign: 'left' }]);
    else table.push([row.system, showCount(row.clients), ...figureCells(row)]);
  }
  for (const [system, install] of missing)
    table.push([system, { content: `not installed:\n${install}`, colSpan: 5, hAlign: 'left' }]);
  return table.toString();
}

function figureCells({ throughputPerSecond, latencyMs, verified }: PeerFigures): string[] {
  return [
    showCount(Math.round(throughputPerSecond)),
    showMs(latencyMs.p50),
    showMs(latencyMs.p99),
    showVerdict(verified),
  ];
}

function noteLines(row: PeerRow): string[] {
  const notes = 'errors' in row ? notesOf({ ...row, warnings: [] }) : [];
  return notes.length === 0
    ? []
    : [`${row.system} with ${showCount(row.clients)}:`, ...notes.map((note) => `  ${note}`)];
}
