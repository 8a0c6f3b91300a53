/** The rows of `peers --workload jobs` and `workflows`: their shape in `--json` (fields are added, never renamed), and their tables. */
import { noiseStatements } from '../../../output/compare/noise.ts';
import { wrapped } from '../../../platform/lines.ts';
import { absent, showCount, showMs } from '../../../platform/numbers.ts';
import { type Column, figure, renderTable } from '../../../platform/table.ts';
import { type Acknowledgement, systemColumn } from '../peer.ts';
import type { JobLoad, JobOperation } from './job-system.ts';

export interface JobRun {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Only for `wait`: the most tasks that ran at the same time. */
  readonly atOnce?: number;
  /** Only for `wait`: by how much the resident memory of the process grew at most. That excludes Redis. */
  readonly addedBytes?: number;
}

/** The medians of its runs. */
export interface JobFigures extends JobRun {
  readonly runs: readonly JobRun[];
}

export type JobRow = JobLoad & { readonly system: string } & (
    | ({ readonly acknowledgement: Acknowledgement } & (JobFigures | { readonly failure: string }))
    | { readonly install: string }
  );

const titles: Readonly<Record<JobOperation, string>> = {
  enqueue: 'jobs, enqueue: acknowledged when the job is stored; no worker runs',
  complete: 'jobs, complete: acknowledged when the job has run and its result is stored',
  wait: 'jobs, wait: each waits for a second; added MB excludes the Redis server',
  workflow: 'workflows: three empty steps on one node, until the caller has the result',
  'workflow-undos': 'workflows with undos: the beginning of each step is stored too',
  'workflow-distant': 'workflows with a distant database: each answer of PostgreSQL is delayed by 1 ms',
};

const jobsDifference = `Quorate keeps three replicas in this process, and runs each job in a thread,
except that waiting jobs run with threads: false.
BullMQ has one Redis process, and runs each job in the calling thread.`;

const workflowsDifference = `Each system has one app process, which starts the runs and executes their steps.
Quorate and DBOS run a workflow in its caller, and Restate over HTTP.
Every result is checked.`;

export function jobTables(rows: readonly JobRow[], repeat: number): string {
  const difference = rows[0]?.operation.startsWith('workflow') ? workflowsDifference : jobsDifference;
  const tables = [...new Set(rows.map((row) => row.operation))].map(
    (operation) => `${titles[operation]}\n${tableOf(rows.filter((row) => row.operation === operation))}`,
  );
  const notes = rows.map((row) =>
    'install' in row
      ? `${row.system} is not installed: ${row.install}`
      : `${row.system} acknowledges ${row.acknowledgement.meaning}.`,
  );
  const method = repeat === 1 ? 'Each row is one run.' : `Each row has the medians of ${repeat} runs.`;
  const samples = rows.flatMap((row) =>
    ('runs' in row ? row.runs : []).map(({ perSecond }) => ({
      algorithm: row.system,
      conditions: [row.operation, `${showCount(row.clients)} in flight`],
      figures: { throughput: perSecond },
    })),
  );
  const noise = noiseStatements(samples, '--repeat 5');
  return wrapped([...tables, [method, ...noise, ...new Set(notes), difference].join('\n')].join('\n\n'));
}

function tableOf(rows: readonly JobRow[]): string {
  const measured = (head: string, show: (figures: JobFigures) => string): Column<JobRow> =>
    figure(head, (row) => ('runs' in row ? show(row) : absent));
  const rate = (perSecond: number): string => showCount(Math.round(perSecond));
  const ofWaiting = [
    measured('at\nonce', ({ atOnce = 0 }) => showCount(atOnce)),
    measured('added\nMB', ({ addedBytes = 0 }) => showCount(Math.round(addedBytes / 1e6))),
  ];
  return renderTable<JobRow>(
    [systemColumn, figure('in\nflight', ({ clients }) => showCount(clients))],
    [
      measured(rows[0]?.operation.startsWith('workflow') ? 'runs/s' : 'jobs/s', ({ perSecond }) =>
        rate(perSecond),
      ),
      measured('lowest\nhighest', ({ runs }) => {
        const rates = runs.map(({ perSecond }) => perSecond);
        return `${rate(Math.min(...rates))}\n${rate(Math.max(...rates))}`;
      }),
      measured('p50\nms', ({ p50Ms }) => showMs(p50Ms)),
      measured('p99\nms', ({ p99Ms }) => showMs(p99Ms)),
      ...(rows[0]?.operation === 'wait' ? ofWaiting : []),
    ],
    rows,
  );
}
