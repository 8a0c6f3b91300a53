/**
 * Spreads the writing of a large snapshot over time while commands come.
 *
 * All replicas begin a snapshot at the same entry. At full speed each of them would keep its thread and its disk busy,
 * and every command would wait for a quorum of them.
 */
import type { Clock } from '@quorate/core';

/** Small enough that syncing it takes hardly longer than syncing a commit. */
const pieceBytes = 256 * 1024;
/** A pause is so many times as long as the piece before it took. */
const pausePerWork = 3;
/** Also the longest that a stop, or a peer that needs the snapshot, waits for a pause. */
const pauseMsMax = 20;
/** After so long without a command, a snapshot delays no client. */
const idleMsMin = 1_000;

export interface SnapshotPaceParts {
  readonly clock: Pick<Clock, 'nowMs' | 'after'>;
  readonly state: { readonly appliedIndex: number };
  /** Whether the snapshot is needed as soon as possible. */
  readonly isUrgent: () => boolean;
}

/** The pace of one snapshot. */
export class SnapshotPace {
  readonly #parts: SnapshotPaceParts;
  #bytes = 0;
  #pieceBeganMs: number;
  #appliedIndex: number;
  #appliedAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: SnapshotPaceParts) {
    this.#parts = parts;
    this.#pieceBeganMs = parts.clock.nowMs();
    this.#appliedIndex = parts.state.appliedIndex;
  }

  /** So many bytes were appended. If they complete a piece, it is synced and a pause follows, unless there is no need. */
  async appended(bytes: number, writer: { sync(): Promise<void> }): Promise<void> {
    this.#bytes += bytes;
    if (this.#bytes < pieceBytes) return;
    this.#bytes = 0;
    const { clock, isUrgent } = this.#parts;
    if (this.#areCommandsComing() && !isUrgent()) {
      await writer.sync();
      const pauseMs = Math.min(pausePerWork * (clock.nowMs() - this.#pieceBeganMs), pauseMsMax);
      if (pauseMs > 0) await new Promise<void>((resolve) => clock.after(pauseMs, resolve));
    }
    this.#pieceBeganMs = clock.nowMs();
  }

  #areCommandsComing(): boolean {
    const { clock, state } = this.#parts;
    if (state.appliedIndex !== this.#appliedIndex) this.#appliedAtMs = clock.nowMs();
    this.#appliedIndex = state.appliedIndex;
    return clock.nowMs() - this.#appliedAtMs < idleMsMin;
  }
}
