/**
 * Counts latencies from one microsecond to ten minutes, exact to three digits, and the operations that rank above
 * them because they have not succeeded.
 */

import { build, type Histogram } from 'hdr-histogram-js';
import { failedMs, rankOf, storedLatencies } from './latencies.ts';
import type { BriefLatency, LatencyPercentile, LatencySummary } from './result.ts';

const highestMicroseconds = 600_000_000;
const percentiles = [1, 10, 25, 50, 75, 90, 95, 98, 99, 99.5, 99.8, 99.9, 99.95, 99.99];

/** Leaves out the percentiles beyond which there is less than one operation, since they only repeat the maximum. */
export function percentilesFor(operations: number): number[] {
  return percentiles.filter((percentile) => operations >= Math.round(100 / (100 - percentile)));
}

export class LatencyHistogram {
  readonly #counts: Histogram = build({
    bitBucketSize: 32,
    lowestDiscernibleValue: 1,
    highestTrackableValue: highestMicroseconds,
    numberOfSignificantValueDigits: 3,
  });
  #failed = 0;

  /** The operations that have succeeded. */
  get count(): number {
    return this.#counts.totalCount;
  }

  /** All operations, whatever their outcome. */
  get total(): number {
    return this.count + this.#failed;
  }

  /**
   * @param latencyMs with fractions, or {@link failedMs}; more than ten minutes count as ten minutes, less than zero as zero
   * @param times how many operations took this long
   */
  record(latencyMs: number, times = 1): void {
    if (latencyMs === failedMs) {
      this.#failed += times;
      return;
    }
    const microseconds = Math.round(latencyMs * 1_000);
    this.#counts.recordValueWithCount(Math.min(Math.max(microseconds, 0), highestMicroseconds), times);
  }

  add(other: LatencyHistogram): void {
    this.#counts.add(other.#counts);
    this.#failed += other.#failed;
  }

  reset(): void {
    this.#counts.reset();
    this.#failed = 0;
  }

  /** @param percentile 0 to 100 @returns milliseconds, or {@link failedMs}; null when nothing was recorded */
  percentileMs(percentile: number): number | null {
    if (this.total === 0) return null;
    const rank = rankOf(percentile, this.total);
    if (rank > this.count) return failedMs;
    // The library rounds the rank up, so the middle of a place is safe from rounding errors.
    const microseconds = this.#counts.getValueAtPercentile((100 * (rank - 0.5)) / this.count);
    // A bucket reports its upper edge, which may be more than anything that was recorded.
    return Math.min(microseconds, this.#counts.maxValue) / 1_000;
  }

  /** Leaves out the percentiles that fall among failed operations. */
  distribution(): LatencyPercentile[] {
    return percentilesFor(this.total)
      .map((percentile) => ({ percentile, ms: this.percentileMs(percentile) ?? 0 }))
      .filter(({ ms }) => ms !== failedMs);
  }

  /** The two percentiles that a part of a run has. */
  briefSummary(): BriefLatency {
    return storedLatencies({ p50Ms: this.percentileMs(50), p99Ms: this.percentileMs(99) });
  }

  summary(): LatencySummary {
    return storedLatencies({
      p50: this.percentileMs(50),
      p90: this.percentileMs(90),
      p99: this.percentileMs(99),
      p999: this.percentileMs(99.9),
      max: this.percentileMs(100),
    });
  }
}
