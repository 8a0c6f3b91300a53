/** Keeps the latencies of reads and of writes apart, because a fault can slow down one kind alone. */

import { LatencyHistogram } from './histogram.ts';
import { failedMs } from './latencies.ts';
import type { LatencyByKind } from './result.ts';

/** Operations that started and ended together. Those that are neither reads nor writes were never sent. */
export interface Batch {
  readonly count: number;
  readonly reads: number;
  readonly writes: number;
}

export class KindHistograms {
  readonly reads = new LatencyHistogram();
  readonly writes = new LatencyHistogram();
  #unsent = 0;

  record(latencyMs: number, { count, reads, writes }: Batch): void {
    if (reads > 0) this.reads.record(latencyMs, reads);
    if (writes > 0) this.writes.record(latencyMs, writes);
    this.#unsent += count - reads - writes;
  }

  reset(): void {
    this.reads.reset();
    this.writes.reset();
    this.#unsent = 0;
  }

  /** Operations that were never sent count as failed reads and writes, in the proportion of the others. */
  shareOutUnsent(): void {
    const sent = this.reads.total + this.writes.total;
    if (sent === 0) return;
    const unsentReads = Math.round((this.#unsent * this.reads.total) / sent);
    this.reads.record(failedMs, unsentReads);
    this.writes.record(failedMs, this.#unsent - unsentReads);
    this.#unsent = 0;
  }

  figures(): LatencyByKind {
    this.shareOutUnsent();
    return {
      ...(this.reads.total > 0 && { reads: this.reads.briefSummary() }),
      ...(this.writes.total > 0 && { writes: this.writes.briefSummary() }),
    };
  }
}
