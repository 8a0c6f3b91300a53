/** Runs a step whenever it is asked for, one at a time. */
import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import type { Timer } from '@quorate/core';

export class Steps {
  readonly #clock: RowHost['clock'];
  readonly #step: () => Promise<void>;
  #dueAtMs = Number.POSITIVE_INFINITY;
  #timer: Timer | undefined;
  #isBusy = false;

  constructor(clock: RowHost['clock'], step: () => Promise<void>) {
    this.#clock = clock;
    this.#step = step;
  }

  /** The earliest wish counts, and a step that begins fulfils all of them. */
  within(delayMs: number): void {
    const atMs = this.#clock.nowMs() + delayMs;
    if (atMs >= this.#dueAtMs) return;
    this.#dueAtMs = atMs;
    if (!this.#isBusy) this.#plan();
  }

  #plan(): void {
    const delayMs = this.#dueAtMs - this.#clock.nowMs();
    this.#timer?.cancel();
    if (delayMs <= 0) this.#begin();
    else if (Number.isFinite(delayMs))
      this.#timer = this.#clock.after(Math.ceil(delayMs), () => this.#begin());
  }

  /** Whatever has arrived together shares the step. */
  #begin(): void {
    this.#isBusy = true;
    this.#clock.defer(() => {
      this.#dueAtMs = Number.POSITIVE_INFINITY;
      void this.#step().finally(() => {
        this.#isBusy = false;
        this.#plan();
      });
    });
  }
}
