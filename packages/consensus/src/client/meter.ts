/**
 * Counts operations and how long they took: in total, and over the last ten seconds. It has no timer: each second has a
 * histogram, which is cleared when an operation falls into it again.
 */
import type { OperationMetrics } from '../format/node-message.ts';

interface Second {
  number: number;
  count: number;
  maxMs: number;
  readonly buckets: Uint32Array;
}

const windowSeconds = 10;
const shortestMs = 0.01;
const bucketsPerDoubling = 8;
const bucketCount = 256;

export class Meter {
  readonly #startedMs: number;
  readonly #seconds: (Second | undefined)[] = [];
  #total = 0;
  #totalMs = 0;

  constructor(nowMs: number) {
    this.#startedMs = nowMs;
  }

  /** `count` operations have ended, each after `durationMs`. */
  record(nowMs: number, durationMs: number, count: number): void {
    this.#total += count;
    this.#totalMs += count * durationMs;
    const second = this.#second(Math.floor((nowMs - this.#startedMs) / 1_000));
    const doublings = Math.log2(Math.max(1, durationMs / shortestMs));
    const bucket = Math.min(Math.ceil(doublings * bucketsPerDoubling), bucketCount - 1);
    second.buckets[bucket] = (second.buckets[bucket] as number) + count;
    second.count += count;
    if (durationMs > second.maxMs) second.maxMs = durationMs;
  }

  read(nowMs: number): OperationMetrics {
    const elapsedSeconds = (nowMs - this.#startedMs) / 1_000;
    const first = Math.max(0, Math.floor(elapsedSeconds) - windowSeconds + 1);
    const recent = this.#seconds.flatMap((second) => (second && second.number >= first ? [second] : []));
    const count = recent.reduce((sum, second) => sum + second.count, 0);
    const max = Math.max(0, ...recent.map(({ maxMs }) => maxMs));
    const percentile = (share: number): number => Math.min(max, durationAt(share * count, recent));
    return {
      total: this.#total,
      totalMs: this.#totalMs,
      perSecond: count / Math.max(1, elapsedSeconds - first),
      latencyMs: { p50: percentile(0.5), p99: percentile(0.99), max },
    };
  }

  #second(number: number): Second {
    const at = number % windowSeconds;
    const second = this.#seconds[at] ?? { number, count: 0, maxMs: 0, buckets: new Uint32Array(bucketCount) };
    this.#seconds[at] = second;
    if (second.number === number) return second;
    second.number = number;
    second.count = 0;
    second.maxMs = 0;
    second.buckets.fill(0);
    return second;
  }
}

/** The upper end of the bucket that holds the operation of this rank. */
function durationAt(rank: number, seconds: readonly Second[]): number {
  let below = 0;
  for (let bucket = 0; bucket < bucketCount - 1; bucket++) {
    for (const { buckets } of seconds) below += buckets[bucket] as number;
    // The last bit of a power differs between versions of Node, and would show in the trace of a simulation.
    if (below >= rank) return Math.round(1e6 * shortestMs * 2 ** (bucket / bucketsPerDoubling)) / 1e6;
  }
  return Number.POSITIVE_INFINITY;
}
