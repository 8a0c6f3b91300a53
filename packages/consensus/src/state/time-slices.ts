/** Splits long work on a state into slices, so that the thread sends its heartbeats and serves other groups in between. */
import type { Clock } from '@quorate/core';

export type SliceClock = Pick<Clock, 'nowMs' | 'defer'>;

const sliceMs = 5;

export class TimeSlices {
  readonly #clock: SliceClock | undefined;
  #endMs: number;

  /** @param clock undefined while nothing else needs the thread */
  constructor(clock: SliceClock | undefined) {
    this.#clock = clock;
    this.#endMs = (clock?.nowMs() ?? 0) + sliceMs;
  }

  get isOver(): boolean {
    return this.#clock !== undefined && this.#clock.nowMs() >= this.#endMs;
  }

  /** Lets the event loop run if the present slice is over. */
  async pause(): Promise<void> {
    const clock = this.#clock;
    if (clock === undefined || !this.isOver) return;
    await new Promise<void>((resolve) => clock.defer(resolve));
    this.#endMs = clock.nowMs() + sliceMs;
  }
}
