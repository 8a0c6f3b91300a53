/** Drops the copy of a moving group if it fills the node, because its size was underestimated or the data has grown. */

import type { Lack, ReplicaSize } from '@quorate/consensus/format/room-message';
import type { Clock } from '@quorate/core';

export interface CopyWatchParts {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly heapBytes: () => number;
  /** Set if the node is too full, counting its garbage. */
  readonly lack: () => Lack | undefined;
  readonly collect: () => Promise<unknown>;
}

/** For this long a dropped copy does not begin again, although the leader may still invite the node. */
const refusalMs = 30_000;
/** For this long the estimates for the group are corrected, so that a repair does not fill the node at every attempt. */
const correctionMs = 3_600_000;
const correctionMin = 1.25;

export class CopyWatch {
  readonly #parts: CopyWatchParts;
  readonly #expected = new Map<number, { readonly fromBytes: number; readonly growthBytes: number }>();
  readonly #refusals = new Map<number, { readonly lack: Lack; readonly untilMs: number }>();
  readonly #corrections = new Map<number, { readonly factor: number; readonly untilMs: number }>();

  constructor(parts: CopyWatchParts) {
    this.#parts = parts;
  }

  /** Room was reserved for the group. With the other copies in progress, the heap should grow by `growthBytes`. */
  expect(group: number, growthBytes: number): void {
    this.#refusals.delete(group);
    this.#expected.set(group, { fromBytes: this.#parts.heapBytes(), growthBytes });
  }

  corrected(group: number, size: ReplicaSize): ReplicaSize {
    const factor = this.#factorOf(group);
    return { ...size, heapBytes: factor * size.heapBytes, bufferBytes: factor * size.bufferBytes };
  }

  /** Why the copy of the group has just been dropped. */
  refusalOf(group: number): Lack | undefined {
    return this.#unexpired(this.#refusals.get(group))?.lack;
  }

  /** Whether the copy may ask for more entries, and thereby for its vote. Calls `drop` later if it has to go. */
  mayContinue(group: number, drop: () => void): boolean {
    if (this.#parts.lack() === undefined) return this.refusalOf(group) === undefined;
    void this.#parts.collect().then(() => {
      const lack = this.#parts.lack();
      if (lack === undefined) return;
      this.#refuse(group, lack);
      drop();
    });
    return false;
  }

  #refuse(group: number, lack: Lack): void {
    const { clock, heapBytes } = this.#parts;
    this.#refusals.set(group, { lack, untilMs: clock.nowMs() + refusalMs });
    const expected = this.#expected.get(group);
    if (expected === undefined) return;
    this.#expected.delete(group);
    const excess = (heapBytes() - expected.fromBytes) / Math.max(1, expected.growthBytes);
    // The copy may have been incomplete, so its true size is larger still.
    const factor = this.#factorOf(group) * Math.max(1, excess) * correctionMin;
    this.#corrections.set(group, { factor, untilMs: clock.nowMs() + correctionMs });
  }

  #factorOf(group: number): number {
    return this.#unexpired(this.#corrections.get(group))?.factor ?? 1;
  }

  #unexpired<Entry extends { readonly untilMs: number }>(entry: Entry | undefined): Entry | undefined {
    return entry !== undefined && this.#parts.clock.nowMs() < entry.untilMs ? entry : undefined;
  }
}
