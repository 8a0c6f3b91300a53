/** Measures a part of a load, such as the time in which a fault lasts. */

import { LatencyHistogram } from './histogram.ts';
import { failedMs } from './latencies.ts';
import type { Outcome } from './load/workload.ts';
import type { FiguresDuring } from './result.ts';

export class Period {
  readonly #counts = { ok: 0, failed: 0, unknown: 0 };
  readonly #latency = new LatencyHistogram();
  readonly #fromMs: number;
  #untilMs = Number.POSITIVE_INFINITY;
  #acknowledged = 0;

  constructor(fromMs: number) {
    this.#fromMs = fromMs;
  }

  /** Only the first call counts. */
  end(nowMs: number): void {
    this.#untilMs = Math.min(this.#untilMs, nowMs);
  }

  /** A latency counts by its start, or the operations that had to wait for the end of a fault would be left out. */
  record(outcome: Outcome, startedMs: number, endedMs: number, times: number): void {
    if (outcome === 'ok' && this.#includes(endedMs)) this.#acknowledged += times;
    if (!this.#includes(startedMs)) return;
    this.#counts[outcome] += times;
    this.#latency.record(outcome === 'ok' ? endedMs - startedMs : failedMs, times);
  }

  figures(): FiguresDuring {
    return {
      operations: { ...this.#counts },
      throughputPerSecond:
        this.#acknowledged && (1_000 * this.#acknowledged) / (this.#untilMs - this.#fromMs),
      ...this.#latency.briefSummary(),
    };
  }

  #includes(momentMs: number): boolean {
    return momentMs >= this.#fromMs && momentMs < this.#untilMs;
  }
}
