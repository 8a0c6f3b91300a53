/** The trials of `failover` as CSV, with one row for each. Columns are added, never renamed. */
import { csvText } from '../../output/csv.ts';
import { type FailoverResult, outageOf } from './result.ts';

export function failoversCsv({ failovers, conditions }: FailoverResult): string {
  return csvText(
    failovers.flatMap(({ algorithm, workload, kind, measure, trials }) =>
      trials.map((trial, at) => ({
        algorithm,
        workload,
        kind,
        trial: at + 1,
        target: trial.target,
        outage_ms: outageOf(trial, measure),
        first_ack_after_ms: trial.firstAckAfterMs,
        longest_gap_ms: trial.longestGapMs,
        calm_gap_ms: trial.calmGapMs,
        terms_passed: trial.termsPassed,
        whole_after_ms: trial.wholeAfterMs,
        simulated: conditions.simulated?.note,
      })),
    ),
  );
}
