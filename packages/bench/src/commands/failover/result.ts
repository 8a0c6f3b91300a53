/** The result of `failover`: its shape in `--json` (fields are added, never renamed), its verdict, and its table. */

import { type Account, faultOf } from '../../measurement/account.ts';
import { distributionLines, type OutageSummary } from '../../measurement/distribution.ts';
import { latencyOf } from '../../measurement/latencies.ts';
import type { ResultContext } from '../../measurement/result.ts';
import { noiseStatements } from '../../output/compare/noise.ts';
import { accountLines } from '../../output/figures.ts';
import { algorithmColumn, verdictColumn } from '../../output/terminal/run-tables.ts';
import { wrapped } from '../../platform/lines.ts';
import { showCount, showMs } from '../../platform/numbers.ts';
import { type Column, figure, label, renderTable } from '../../platform/table.ts';
import type { OutageConditions } from '../../runner/outage/options.ts';
import { workloadNamed } from '../../workloads/kinds.ts';

/**
 * What the outage of a trial is. `first-ack`: the time from the strike to the first acknowledgement under a new leader.
 * `longest-gap`: the longest time between two acknowledgements around the strike.
 */
export type FailoverMeasure = 'first-ack' | 'longest-gap';

/** One trial. Times are in milliseconds since the strike was ordered. */
export interface FailoverTrial {
  /** The node or link that was hit. */
  readonly target: string;
  /** When the app heard that the leader's thread had ended; null if it did not. */
  readonly nodeDownAfterMs: number | null;
  /** When the app heard of each new leader. There are several if the first ones did not stay. */
  readonly leadersAfterMs: readonly number[];
  /** The first acknowledgement of a write under another leader. */
  readonly firstAckAfterMs: number;
  /** The longest time without an acknowledgement, from the strike until soon after the first new one. */
  readonly longestGapMs: number;
  /** The longest time without an acknowledgement in the last 50 ms before the strike, for comparison. */
  readonly calmGapMs: number;
  /** By how much the term grew, or the number of the ballot. */
  readonly termsPassed: number;
  /** When every node was up and caught up again. */
  readonly wholeAfterMs: number;
}

/** All trials of one algorithm that lost its leader in the same way. */
export interface FailoverSeries extends Account {
  readonly workload: string;
  readonly algorithm: string;
  readonly kind: string;
  readonly measure: FailoverMeasure;
  readonly trialsWanted: number;
  readonly trials: readonly FailoverTrial[];
  /** Of the outages, as {@link outageOf} has them. */
  readonly outageMs: OutageSummary;
  /** Of the gaps before the strikes, to compare with `longest-gap`. */
  readonly calmGapMs: OutageSummary;
  /** Why trials are missing. */
  readonly failure?: string;
}

interface FailoverConditions extends OutageConditions {
  /** Whether the end of a node's thread was reported to the other nodes. */
  readonly peerDownHints: boolean;
  /** It does not apply to a variant with `spare=off`. */
  readonly spareFollowers?: boolean;
}

export interface FailoverResult extends ResultContext {
  readonly seed: number;
  readonly conditions: FailoverConditions;
  readonly failovers: readonly FailoverSeries[];
}

/** The outage of a trial, in milliseconds. */
export function outageOf(trial: FailoverTrial, measure: FailoverMeasure): number {
  return measure === 'first-ack' ? trial.firstAckAfterMs : trial.longestGapMs;
}

/** What is wrong with a series, in a few words; undefined if all trials were carried out and no write is at fault. */
export function whatDoesNotHold(series: FailoverSeries): string | undefined {
  const { trials, trialsWanted, failure } = series;
  const fault = faultOf(series, workloadNamed(series.workload).property);
  if (trials.length >= trialsWanted) return fault;
  const missing = `${trials.length} of ${trialsWanted} trials carried out: ${failure}`;
  return fault === undefined ? missing : `${missing}; ${fault}`;
}

const nameColumns: readonly Column<FailoverSeries>[] = [
  algorithmColumn,
  label('leader\nlost by', ({ kind }) => kind),
];

const trialsColumn: Column<FailoverSeries> = figure('trials', ({ trials }) => showCount(trials.length));

const outageColumns: readonly Column<FailoverSeries>[] = [
  label('measured', ({ measure }) => measures[measure]),
  figure('median\nms', ({ outageMs }) => showMs(latencyOf(outageMs, 'median'))),
  figure('p99\nms', ({ outageMs }) => showMs(latencyOf(outageMs, 'p99'))),
  figure('max\nms', ({ outageMs }) => showMs(latencyOf(outageMs, 'max'))),
  figure('mean\nms', ({ outageMs }) => showMs(latencyOf(outageMs, 'mean'))),
];

const auditColumn: Column<FailoverSeries> = label('lost, doubled', ({ audit }) =>
  audit === null ? 'not checked' : `${audit.lost}, ${audit.doubled}`,
);

const measures: Readonly<Record<FailoverSeries['measure'], string>> = {
  'first-ack': 'to first ack',
  'longest-gap': 'longest gap',
};

/** The gaps without any strike. A longest gap that is no longer than these is due to the machine and its disk. */
function calmLine({ calmGapMs: { median, p99, max } }: FailoverSeries): string {
  return `  in the calm before each: median ${showMs(median)}, p99 ${showMs(p99)}, max ${showMs(max)} ms`;
}

/** The tables for the terminal, and under them how the outages of each series are distributed. */
export function failoverTable(all: readonly FailoverSeries[]): string {
  const blocks = all.map((series) => {
    const { algorithm, kind, measure, trials } = series;
    const lines = distributionLines(trials.map((trial) => outageOf(trial, measure)));
    if (measure === 'longest-gap') lines.push(calmLine(series));
    const notes = accountLines(series);
    return [`${algorithm}, ${kind}: ${measures[measure]}`, ...lines, ...notes].join('\n');
  });
  const hasWrites = all.some(({ workload, audit }) => audit !== null || workloadNamed(workload).hasHistory);
  const checks = [trialsColumn, verdictColumn(all), ...(hasWrites ? [auditColumn] : [])];
  const tables = [outageColumns, checks].map((columns) => renderTable(nameColumns, columns, all));
  const samples = all.flatMap(({ algorithm, kind, measure, trials }) =>
    trials.map((trial) => ({ algorithm, conditions: [kind], figures: { outage: outageOf(trial, measure) } })),
  );
  return wrapped(
    [[...tables, ...noiseStatements(samples, '--trials 50')].join('\n'), ...blocks].join('\n\n'),
  );
}
