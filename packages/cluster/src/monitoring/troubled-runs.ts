/** What the health and the metrics say of the runs of workflows that need attention. */

import type { TroubledRuns } from '@quorate/consensus/format/node-message';
import type { MetricFamily } from '../groups/metric-family.ts';

/** They are no problems, because a rollout waits for the health `ok`, and it takes a rollout to heal a stuck run. */
export function runWarnings(workflows: readonly TroubledRuns[]): string[] {
  const lines = workflows.flatMap(({ workflow, stuck, undoFailed }) => {
    const line = (count: number, one: string, several: string, flag: string): string[] =>
      count === 0
        ? []
        : [
            `the workflow "${workflow}" has ${count} ${count === 1 ? one : several}: see \`quorate workflows list ${workflow} ${flag}\``,
          ];
    return [
      ...line(stuck, 'stuck run', 'stuck runs', '--status stuck'),
      ...line(undoFailed, 'run with a failed undo', 'runs with failed undos', '--undo-failed'),
    ];
  });
  // A former leader may still report too.
  return [...new Set(lines)];
}

const gauges = [
  ['workflow_runs_stuck', 'stuck', 'Runs of a workflow that its code cannot continue.'],
  ['workflow_runs_undo_failed', 'undoFailed', 'Kept runs of a workflow in which an undo has failed.'],
] as const;

export function runMetrics(workflows: readonly TroubledRuns[]): MetricFamily[] {
  return gauges.map(([name, field, help]) => ({
    name,
    type: 'gauge',
    help,
    samples: workflows.map((runs) => [{ workflow: runs.workflow }, runs[field]]),
  }));
}
