/**
 * Up to 0.7.0, percentiles covered only the operations that had succeeded. The counts of such a result still tell which
 * percentiles fall among the others. The remaining ones cannot be corrected, and are somewhat too low.
 */
import { failedMs, isAmongFailed, storedLatencies } from './latencies.ts';
import type { FiguresDuring, LatencySummary, OperationCounts, RunResult } from './result.ts';

type Measured = Pick<RunResult, 'operations' | 'latencyMs' | 'readLatencyMs' | 'writeLatencyMs'>;

export const survivorsNote = 'an earlier version left failed operations out, so latencies may be too low';

/** In a later result, a single failed operation is enough to mark the maximum. */
export function countsOnlySurvivors({ operations, latencyMs }: Measured): boolean {
  return isAmongFailed(100, operations) && latencyMs.amongFailed === undefined;
}

export function withFailedPercentiles(run: RunResult): RunResult {
  if (!countsOnlySurvivors(run)) return run;
  return {
    ...withFailedTotals(run),
    faults: run.faults.map((fault) => ({ ...fault, during: fault.during && markedPeriod(fault.during) })),
    ...(run.clientsAt && { clientsAt: run.clientsAt.map(withFailedTotals) }),
  };
}

/**
 * Marks only the figures of the whole time. Failures were not counted by kind, so reads and writes are taken to have
 * failed equally often.
 */
export function withFailedTotals<Figures extends Measured>(figures: Figures): Figures {
  if (!countsOnlySurvivors(figures)) return figures;
  const { operations, latencyMs, readLatencyMs, writeLatencyMs } = figures;
  const ofKind = (summary: LatencySummary | undefined): LatencySummary | undefined =>
    summary && (summary.p50 === null ? summary : markedSummary(summary, operations));
  return {
    ...figures,
    latencyMs: markedSummary(latencyMs, operations),
    readLatencyMs: ofKind(readLatencyMs),
    writeLatencyMs: ofKind(writeLatencyMs),
  };
}

function markedSummary(
  { p50, p90, p99, p999, max }: LatencySummary,
  counts: OperationCounts,
): LatencySummary {
  const at = (percentile: number, ms: number | null) => (isAmongFailed(percentile, counts) ? failedMs : ms);
  return storedLatencies({
    p50: at(50, p50),
    p90: at(90, p90),
    p99: at(99, p99),
    p999: at(99.9, p999),
    max: at(100, max),
  });
}

function markedPeriod(period: FiguresDuring): FiguresDuring {
  const at = (percentile: number, ms: number | null) =>
    isAmongFailed(percentile, period.operations) ? failedMs : ms;
  return { ...period, ...storedLatencies({ p50Ms: at(50, period.p50Ms), p99Ms: at(99, period.p99Ms) }) };
}
