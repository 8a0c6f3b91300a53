/** The result of `peers`: its shape in `--json` (fields are added, never renamed), and its tables. */

import { latencyOf } from '../../measurement/latencies.ts';
import type { ResultContext, RunResult, WriteAudit } from '../../measurement/result.ts';
import { noiseStatements } from '../../output/compare/noise.ts';
import { isMixed, notesOf, showOperations, showProperty, showVerdict } from '../../output/figures.ts';
import { clientsColumn, splitLatencyColumns } from '../../output/terminal/run-tables.ts';
import { wrapped } from '../../platform/lines.ts';
import { absent, showCount, showMs } from '../../platform/numbers.ts';
import { type Column, figure, label, renderTable } from '../../platform/table.ts';
import type { RunConditions } from '../../runner/run/plan.ts';
import type { JobRow } from './jobs/result.ts';
import { type Acknowledgement, systemColumn } from './peer.ts';

export type PeerConditions = Omit<RunConditions, 'ratePerSecond' | 'faults' | 'spread'> & {
  readonly warmUpMs: number;
  readonly repeat: number;
  readonly cold?: boolean;
};

export interface PeerFigures
  extends Pick<
    RunResult,
    | 'durationSeconds'
    | 'operations'
    | 'throughputPerSecond'
    | 'latencyMs'
    | 'readLatencyMs'
    | 'writeLatencyMs'
    | 'errors'
    | 'verified'
    | 'verdictNote'
  > {
  readonly audit: WriteAudit | null;
  /** With `--cold`: the same cluster before its warm-up. */
  readonly cold?: Pick<RunResult, 'throughputPerSecond' | 'latencyMs'>;
  /** Of all runs. The other fields are those of the run with the median, or of one that failed its check. */
  readonly throughputsPerSecond: readonly number[];
}

/** One system under one load: its figures, or what to install, or why it could not be measured. */
export type PeerRow = { readonly system: string; readonly workload: string; readonly clients: number } & (
  | ({ readonly acknowledgement: Acknowledgement } & (PeerFigures | { readonly failure: string }))
  | { readonly install: string }
);

export interface PeersResult extends ResultContext {
  readonly conditions: PeerConditions;
  readonly rows: readonly PeerRow[];
  /** Only with the workloads `jobs` and `waiting-jobs`. */
  readonly jobRows?: readonly JobRow[];
  /** Only for the workload `workflows`, which runs on one node whatever `conditions` says. */
  readonly workflowRows?: readonly JobRow[];
}

/** A table for each workload, and at the end what acknowledgements mean and what is to be installed. */
export function peerTables({ conditions, rows }: Pick<PeersResult, 'conditions' | 'rows'>): string {
  const blocks = [...new Set(rows.map(({ workload }) => workload))].map((workload) => {
    const own = rows.filter((row) => row.workload === workload);
    return [
      `${workload}: ${showOperations({ ...conditions, workload })}`,
      tableOf(own),
      ...own.flatMap(noteLines),
    ].join('\n');
  });
  const missing = rows.flatMap((row) =>
    'install' in row ? `${row.system} is not installed: ${row.install}` : [],
  );
  const meanings = rows.flatMap((row) =>
    'install' in row ? [] : `${row.system} acknowledges a write ${row.acknowledgement.meaning}.`,
  );
  const { repeat } = conditions;
  const method = repeat === 1 ? 'Each row is one run.' : `Each row is the median run of ${repeat}.`;
  const samples = rows.flatMap((row) =>
    ('verified' in row ? row.throughputsPerSecond : []).map((throughput) => ({
      algorithm: row.system,
      conditions: [row.workload, `${showCount(row.clients)} in flight`],
      figures: { throughput },
    })),
  );
  const noise = noiseStatements(samples, '--repeat 5');
  return wrapped(
    [...blocks, [method, ...noise, ...new Set(meanings)].join('\n'), ...new Set(missing)].join('\n\n'),
  );
}

function tableOf(rows: readonly PeerRow[]): string {
  const measured = (head: string, show: (figures: PeerFigures) => string): Column<PeerRow> =>
    figure(head, (row) => ('verified' in row ? show(row) : absent));
  return renderTable<PeerRow>(
    [systemColumn, clientsColumn],
    [
      measured('ok/s', ({ throughputPerSecond }) => showCount(Math.round(throughputPerSecond))),
      measured('p50\nms', ({ latencyMs }) => showMs(latencyOf(latencyMs, 'p50'))),
      measured('p99\nms', ({ latencyMs }) => showMs(latencyOf(latencyMs, 'p99'))),
      ...(rows.some((row) => 'cold' in row)
        ? [
            measured('cold\nok/s', ({ cold }) =>
              cold ? showCount(Math.round(cold.throughputPerSecond)) : absent,
            ),
            measured('cold\np50 ms', ({ cold }) => showMs(latencyOf(cold?.latencyMs, 'p50'))),
          ]
        : []),
      label(showProperty(rows), (row) => ('verified' in row ? showVerdict(row.verified) : 'not measured')),
      ...(rows.some((row) => 'verified' in row && isMixed(row))
        ? splitLatencyColumns.map(({ head, cell }) => measured(head, cell))
        : []),
    ],
    rows,
  );
}

function noteLines(row: PeerRow): string[] {
  const notes = 'errors' in row ? notesOf({ ...row, warnings: [] }) : [];
  return notes.length === 0
    ? []
    : [`${row.system} with ${showCount(row.clients)}:`, ...notes.map((note) => `  ${note}`)];
}
