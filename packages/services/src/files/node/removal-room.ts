/**
 * Lets files be removed from a full disk. Both the removal and the round that collects the blocks have to write to the
 * log, so from the first sign of a removal until a round arrives, the node gives the log its reserve step by step.
 */
import type { ServiceContext } from '@quorate/cluster/groups/service-actor';
import type { Clock, Timer } from '@quorate/core';

/** Slow enough that steps are left for the next round, even if other writes use up each of them immediately. */
const stepEveryMs = 2_000;
const stepsMax = 15;

export class RemovalRoom {
  readonly #reserve: ServiceContext['diskReserve'];
  readonly #clock: Clock;
  #stepsLeft = 0;
  #timer: Timer | undefined;

  constructor(reserve: ServiceContext['diskReserve'], clock: Clock) {
    this.#reserve = reserve;
    this.#clock = clock;
  }

  begin(): void {
    this.#stepsLeft = stepsMax;
    if (this.#timer === undefined) this.#step();
  }

  end(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #step(): void {
    void this.#reserve.release();
    this.#timer = --this.#stepsLeft > 0 ? this.#clock.after(stepEveryMs, () => this.#step()) : undefined;
  }
}
