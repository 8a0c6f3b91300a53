/**
 * Counts and times the operations of a load: in slices of 100 ms, in seconds and as a whole.
 *
 * An operation belongs to the moment at which it ended. Its latency is recorded once, in the current slice; a finished
 * slice is added to its second, and a finished second to the whole.
 *
 * Commands travel in batches, so most operations start and end together with the one before. Such operations are only
 * counted at first, and recorded all at once.
 */
import { invariant } from '@quorate/core';
import type { Meter, Outcome } from '../load/workload.ts';
import type {
  LatencyPercentile,
  LatencySummary,
  OperationCounts,
  TimelineSecond,
  TimelineSlice,
} from '../result.ts';
import { LatencyHistogram } from './histogram.ts';

const sliceMs = 100;
const slicesPerSecond = 10;

/** Shorter gaps between two acknowledgements are not kept as silences: a batch takes about as long. */
export const silenceMsMin = 5;

export interface MeteredLoad {
  readonly durationMs: number;
  readonly operations: OperationCounts;
  readonly latencyMs: LatencySummary;
  readonly latencyPercentiles: readonly LatencyPercentile[];
  readonly timeline: readonly TimelineSecond[];
  readonly slices: readonly TimelineSlice[];
  readonly silences: readonly Silence[];
}

export class LoadMeter implements Meter {
  readonly #counts = { ok: 0, failed: 0, unknown: 0 };
  readonly #slice = new LatencyHistogram();
  readonly #second = new LatencyHistogram();
  readonly #whole = new LatencyHistogram();
  readonly #slices: TimelineSlice[] = [];
  readonly #timeline: TimelineSecond[] = [];
  readonly #silences: Silence[] = [];
  #beganMs = Number.POSITIVE_INFINITY;
  #sliceEndsMs = Number.POSITIVE_INFINITY;
  #lastOkMs = 0;
  /** When the last operation that went well started, and how many like it are counted but not recorded yet. */
  #alikeStartedMs = 0;
  #alike = 0;
  #hasEnded = false;

  /** The operations that have succeeded since the beginning. */
  get acknowledged(): number {
    return this.#counts.ok + this.#alike;
  }

  /** Starts to count. What ended before belongs to the warm-up and is ignored. */
  begin(nowMs: number): void {
    invariant(this.#beganMs === Number.POSITIVE_INFINITY, 'a meter begins once');
    this.#beganMs = nowMs;
    this.#lastOkMs = nowMs;
    this.#sliceEndsMs = nowMs + sliceMs;
  }

  /** @param endedMs never less than in the call before */
  record(outcome: Outcome, startedMs: number, endedMs: number): void {
    const isAlike = outcome === 'ok' && endedMs === this.#lastOkMs && startedMs === this.#alikeStartedMs;
    if (isAlike && this.#alike > 0) {
      this.#alike += 1;
      return;
    }
    if (endedMs < this.#beganMs || this.#hasEnded) return;
    while (endedMs >= this.#sliceEndsMs) this.#closeSlice();
    if (outcome !== 'ok') {
      this.#counts[outcome] += 1;
      return;
    }
    this.#recordAlike();
    if (endedMs - this.#lastOkMs >= silenceMsMin) this.#noteSilence(endedMs);
    this.#lastOkMs = endedMs;
    this.#alikeStartedMs = startedMs;
    this.#alike = 1;
  }

  /** Stops counting, and ignores what ends later. The last slice and the last second may be shorter than the others. */
  end(nowMs: number): MeteredLoad {
    invariant(nowMs >= this.#beganMs && !this.#hasEnded, 'a meter ends once, after it began');
    while (nowMs >= this.#sliceEndsMs) this.#closeSlice();
    this.#recordAlike();
    const isSliceOpen = nowMs > this.#sliceEndsMs - sliceMs;
    if (isSliceOpen) this.#closeSlice();
    if (this.#slices.length % slicesPerSecond !== 0) this.#closeSecond();
    if (nowMs - this.#lastOkMs >= silenceMsMin) this.#noteSilence(undefined);
    this.#hasEnded = true;
    return {
      durationMs: nowMs - this.#beganMs,
      operations: { ...this.#counts },
      latencyMs: this.#whole.summary(),
      latencyPercentiles: this.#whole.distribution(),
      timeline: this.#timeline,
      slices: this.#slices,
      silences: this.#silences,
    };
  }

  #noteSilence(endedMs: number | undefined): void {
    this.#silences.push({
      fromMs: this.#lastOkMs - this.#beganMs,
      toMs: endedMs === undefined ? undefined : endedMs - this.#beganMs,
    });
  }

  #recordAlike(): void {
    if (this.#alike === 0) return;
    this.#slice.record(this.#lastOkMs - this.#alikeStartedMs, this.#alike);
    this.#counts.ok += this.#alike;
    this.#alike = 0;
  }

  #closeSlice(): void {
    this.#recordAlike();
    this.#slices.push({ atMs: this.#slices.length * sliceMs, ...ended(this.#slice) });
    this.#second.add(this.#slice);
    this.#slice.reset();
    this.#sliceEndsMs += sliceMs;
    if (this.#slices.length % slicesPerSecond === 0) this.#closeSecond();
  }

  #closeSecond(): void {
    this.#timeline.push({ second: this.#timeline.length, ...ended(this.#second) });
    this.#whole.add(this.#second);
    this.#second.reset();
  }
}

function ended(histogram: LatencyHistogram): Pick<TimelineSecond, 'ok' | 'p50Ms' | 'p99Ms'> {
  return { ok: histogram.count, p50Ms: histogram.percentileMs(50), p99Ms: histogram.percentileMs(99) };
}

/** A time without any acknowledgement, in milliseconds since the start of the run. */
interface Silence {
  readonly fromMs: number;
  /** Undefined: it lasted to the end of the run. */
  readonly toMs: number | undefined;
}

/** Replies that are on their way when a fault strikes arrive within this time. */
const inFlightMs = 50;

/**
 * How long a fault at `atMs` silenced the cluster: from then to the end of the longest silence that was going on, or
 * that began right after.
 *
 * The first acknowledgement after the fault would be the wrong measure: replies that had left the node before it was
 * hit still arrive, and would make every failover look instant. So would be the longest silence until the fault is
 * mended: where a failover is quick, that one has another cause.
 *
 * @returns milliseconds; 0 when acknowledgements went on without a gap; null when none came any more
 */
export function firstAckAfterMs(silences: readonly Silence[], atMs: number): number | null {
  let longestMs = 0;
  let answer: number | null = 0;
  for (const { fromMs, toMs } of silences) {
    const isCaused = fromMs <= atMs + inFlightMs && (toMs === undefined || toMs > atMs);
    const lastedMs = (toMs ?? Number.POSITIVE_INFINITY) - fromMs;
    if (!isCaused || lastedMs <= longestMs) continue;
    longestMs = lastedMs;
    answer = toMs === undefined ? null : toMs - atMs;
  }
  return answer;
}
