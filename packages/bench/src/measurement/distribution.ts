/** Outages in a few figures, and their distribution as text. */

import { LatencyHistogram } from './histogram.ts';
import { storedLatencies } from './latencies.ts';
import type { AmongFailed } from './result.ts';

/** Milliseconds; null where nothing was measured, or where a figure includes a trial that failed. */
export interface OutageSummary extends AmongFailed<'median' | 'p99' | 'max' | 'mean'> {
  readonly median: number | null;
  readonly p99: number | null;
  readonly max: number | null;
  readonly mean: number | null;
}

/** @param outagesMs with `failedMs` for a trial that could not be completed */
export function summaryOf(outagesMs: readonly number[]): OutageSummary {
  const histogram = new LatencyHistogram();
  for (const outageMs of outagesMs) histogram.record(outageMs);
  return storedLatencies({
    median: histogram.percentileMs(50),
    p99: histogram.percentileMs(99),
    max: histogram.percentileMs(100),
    mean: outagesMs.length === 0 ? null : outagesMs.reduce((sum, one) => sum + one, 0) / outagesMs.length,
  });
}

/**
 * The upper ends of the ranges in milliseconds, exclusive. They are the same for every series, so that two can be
 * compared, and they widen with the outage.
 */
const edgesMs = [
  1, 2, 5, 10, 15, 20, 30, 40, 50, 75, 100, 150, 200, 250, 300, 400, 500, 600, 800, 1_000, 2_000, 5_000,
];
const barWidth = 40;

/** A line with a bar for each range, from that of the shortest outage to that of the longest. */
export function distributionLines(outagesMs: readonly number[]): string[] {
  if (outagesMs.length === 0) return [];
  const counts = new Array<number>(edgesMs.length + 1).fill(0);
  for (const outageMs of outagesMs) {
    const range = edgesMs.findIndex((edgeMs) => outageMs < edgeMs);
    const at = range === -1 ? edgesMs.length : range;
    counts[at] = (counts[at] ?? 0) + 1;
  }
  const first = counts.findIndex((count) => count > 0);
  const last = counts.findLastIndex((count) => count > 0);
  const most = Math.max(...counts);
  return counts.slice(first, last + 1).map((count, offset) => {
    const bar = '█'.repeat(Math.ceil((count / most) * barWidth));
    return `${rangeName(first + offset).padStart(13)} ms │${bar} ${count}`;
  });
}

function rangeName(at: number): string {
  const from = at === 0 ? 0 : edgesMs[at - 1];
  const to = edgesMs[at];
  return to === undefined ? `from ${from}` : `${from} to ${to}`;
}
