/**
 * The result of `swap`: its shape in `--json` (fields are added, never renamed), its verdict, and its table.
 */

import { type Account, faultOf } from '../../measurement/account.ts';
import { distributionLines, type OutageSummary } from '../../measurement/distribution.ts';
import { latencyOf } from '../../measurement/latencies.ts';
import type { ResultContext } from '../../measurement/result.ts';
import { noiseStatements } from '../../output/compare/noise.ts';
import { accountLines, showAudit, showVerdict } from '../../output/figures.ts';
import { wrapped } from '../../platform/lines.ts';
import { showCount, showMs } from '../../platform/numbers.ts';
import { type Column, figure, label, renderTable } from '../../platform/table.ts';
import type { OutageConditions } from '../../runner/outage/options.ts';
import { workloadNamed } from '../../workloads/kinds.ts';

/** One swap of the algorithm. Times are in milliseconds since it was ordered. */
export interface Swap {
  readonly from: string;
  readonly to: string;
  /** The number of the epoch that began with it. */
  readonly epoch: number;
  /** The longest time without an acknowledgement before the order, for comparison. */
  readonly calmGapMs: number;
  /** The longest time without an acknowledgement, from the order until soon after the new epoch had a leader. */
  readonly stallMs: number;
  /** When the new epoch had a leader, as far as the app could know. */
  readonly ledAfterMs: number;
  /** When every node followed in the new epoch and had caught up. */
  readonly wholeAfterMs: number;
}

export interface SwapSeries extends Account {
  readonly workload: string;
  readonly swapsWanted: number;
  readonly swaps: readonly Swap[];
  readonly stallMs: OutageSummary;
  /** Of the gaps before the swaps, for comparison. */
  readonly calmGapMs: OutageSummary;
  /** By the algorithm that took over. */
  readonly stallMsTo: Readonly<Record<string, OutageSummary>>;
  /** Why swaps are missing. */
  readonly failure?: string;
}

export interface SwapResult extends ResultContext {
  readonly seed: number;
  readonly conditions: OutageConditions;
  readonly series: SwapSeries;
}

/** What is wrong with the swaps, in a few words; undefined if all were carried out and no write is at fault. */
export function whatDoesNotHold(series: SwapSeries): string | undefined {
  const { swaps, swapsWanted, failure } = series;
  const fault = faultOf(series, workloadNamed(series.workload).property);
  if (fault !== undefined) return fault;
  if (swaps.length < swapsWanted) return `${swaps.length} of ${swapsWanted} swaps carried out: ${failure}`;
  return undefined;
}

interface Row {
  readonly to: string;
  readonly swaps: number;
  readonly stallMs: OutageSummary;
}

const nameColumn: Column<Row> = label('swaps', ({ to }) => to);

const columns: readonly Column<Row>[] = [
  figure('count', ({ swaps }) => showCount(swaps)),
  figure('stall p50\nms', ({ stallMs }) => showMs(latencyOf(stallMs, 'median'))),
  figure('p99\nms', ({ stallMs }) => showMs(latencyOf(stallMs, 'p99'))),
  figure('max\nms', ({ stallMs }) => showMs(latencyOf(stallMs, 'max'))),
  figure('mean\nms', ({ stallMs }) => showMs(latencyOf(stallMs, 'mean'))),
];

/** The table for the terminal, and under it how the stalls are distributed. */
export function swapTable(series: SwapSeries): string {
  const { swaps, stallMs, stallMsTo, calmGapMs, audit, verified, operations } = series;
  const rows: Row[] = Object.entries(stallMsTo).map(([to, stall]) => ({
    to: `to ${to}`,
    swaps: swaps.filter((swap) => swap.to === to).length,
    stallMs: stall,
  }));
  const { property, hasHistory } = workloadNamed(series.workload);
  const unaudited = hasHistory ? 'writes not checked' : `${showCount(operations.ok)} operations`;
  const writes = audit === null ? unaudited : showAudit(audit);
  const samples = swaps.map((swap) => ({
    algorithm: `to ${swap.to}`,
    conditions: [],
    figures: { stall: swap.stallMs },
  }));
  const lines = [
    renderTable([nameColumn], columns, [
      ...rows,
      { to: 'all', swaps: swaps.length, stallMs },
      { to: 'the calm before each', swaps: swaps.length, stallMs: calmGapMs },
    ]),
    `${writes}; ${showCount(operations.failed)} failed, ${showCount(operations.unknown)} unknown`,
    `${property}: ${showVerdict(verified)}`,
    ...noiseStatements(samples, '--swaps 50'),
    '',
    'stalls:',
    ...distributionLines(swaps.map((swap) => swap.stallMs)),
    ...accountLines(series),
  ];
  return wrapped(lines.join('\n'));
}
