/**
 * Chooses how many bytes of a snapshot are in flight, as one chunk or as several.
 *
 * A long round trip needs many. But other messages wait behind them, and all transfers share the link and the receiver's
 * memory, so they may take only about one heartbeat longer than the quickest answer did.
 */

export interface ChunkGrowth {
  readonly bytesMax: number;
  readonly heartbeatMs: number;
}

/**
 * The quickest answer may itself have waited on a busy line, so a chunk also has a fixed limit. A write that waits
 * behind it then still meets the default deadline, even after an election.
 */
const tookMsMax = 2_000;

export class ChunkSize {
  readonly #bytesMin: number;
  readonly #growth: ChunkGrowth | undefined;
  #bytes: number;
  #sentAtMs: number | undefined;
  #hasSent = false;
  #quickestMs = Number.POSITIVE_INFINITY;

  /** Without `growth`, the size stays at `bytesMin`. @param offeredAtMs the answer to the offer shows the round trip */
  constructor(bytesMin: number, growth: ChunkGrowth | undefined, offeredAtMs: number) {
    this.#bytesMin = bytesMin;
    this.#growth = growth;
    this.#bytes = bytesMin;
    this.#sentAtMs = offeredAtMs;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Whether a chunk is being timed. Another request for it is then the second answer after a retry. Sending the chunk again
   * would cause a further one, so that every later chunk went twice.
   */
  get isTimingChunk(): boolean {
    return this.#sentAtMs !== undefined && this.#hasSent && this.#growth !== undefined;
  }

  sent(nowMs: number): void {
    this.#hasSent = true;
    this.#sentAtMs = nowMs;
  }

  answered(nowMs: number): void {
    if (this.#growth === undefined || this.#sentAtMs === undefined) return;
    const { bytesMax, heartbeatMs } = this.#growth;
    const tookMs = nowMs - this.#sentAtMs;
    this.#sentAtMs = undefined;
    this.#quickestMs = Math.min(this.#quickestMs, tookMs);
    const extraMs = tookMs - this.#quickestMs;
    if (!this.#hasSent) return;
    if (tookMs > tookMsMax) this.#halve(this.#bytesMin / 4);
    else if (extraMs > heartbeatMs) this.#halve(this.#bytesMin);
    else if (extraMs < heartbeatMs / 2 && 2 * tookMs <= tookMsMax)
      this.#bytes = Math.min(bytesMax, this.#bytes * 2);
  }

  /** The next answer may be to the chunk or to its retry, so its time says nothing. */
  unanswered(): void {
    this.#bytes = Math.min(this.#bytes, this.#bytesMin);
    this.#sentAtMs = undefined;
  }

  #halve(bytesMin: number): void {
    if (this.#bytes > bytesMin) this.#bytes = Math.ceil(Math.max(bytesMin, this.#bytes / 2));
  }
}
