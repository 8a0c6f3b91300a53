/**
 * Counts latencies from one microsecond to ten minutes, exact to three digits.
 */
import { build, type Histogram } from 'hdr-histogram-js';
import type { LatencyPercentile, LatencySummary } from './result.ts';

const highestMicroseconds = 600_000_000;
const percentiles = [1, 10, 25, 50, 75, 90, 95, 98, 99, 99.5, 99.8, 99.9, 99.95, 99.99];

export class LatencyHistogram {
  readonly #counts: Histogram = build({
    bitBucketSize: 32,
    lowestDiscernibleValue: 1,
    highestTrackableValue: highestMicroseconds,
    numberOfSignificantValueDigits: 3,
  });

  get count(): number {
    return this.#counts.totalCount;
  }

  /**
   * @param latencyMs with fractions; more than ten minutes count as ten minutes, less than zero as zero
   * @param times how many operations took this long
   */
  record(latencyMs: number, times = 1): void {
    const microseconds = Math.round(latencyMs * 1_000);
    this.#counts.recordValueWithCount(Math.min(Math.max(microseconds, 0), highestMicroseconds), times);
  }

  add(other: LatencyHistogram): void {
    this.#counts.add(other.#counts);
  }

  reset(): void {
    this.#counts.reset();
  }

  /** @param percentile 0 to 100 @returns milliseconds; null when nothing was recorded */
  percentileMs(percentile: number): number | null {
    if (this.count === 0) return null;
    // A bucket reports its upper edge, which may be more than anything that was recorded.
    return Math.min(this.#counts.getValueAtPercentile(percentile), this.#counts.maxValue) / 1_000;
  }

  /** Leaves out the percentiles beyond which there is less than one operation, since they only repeat the maximum. */
  distribution(): LatencyPercentile[] {
    return percentiles
      .filter((percentile) => this.count >= Math.round(100 / (100 - percentile)))
      .map((percentile) => ({ percentile, ms: this.percentileMs(percentile) ?? 0 }));
  }

  summary(): LatencySummary {
    return {
      p50: this.percentileMs(50),
      p90: this.percentileMs(90),
      p99: this.percentileMs(99),
      p999: this.percentileMs(99.9),
      max: this.percentileMs(100),
    };
  }
}
