/** Says when to save a small state because its commands have paused, so that edited code can start after a kill. */
import type { Clock, Timer } from '@quorate/core';
import type { ReplicatedState } from '../../state/replicated-state.ts';

/** A pause is noticed after one to two of these intervals. */
const lookEveryMs = 500;
const smallBytesMax = 2 ** 20;

interface Rate {
  readonly perSecond: number;
  readonly burst: number;
}

const saveRate: Rate = { perSecond: 5, burst: 16 };
/**
 * A process that is restarted at each edit hardly uses up the burst. The rate is low, because one that keeps running would
 * otherwise save its whole state after every rare command.
 */
const byteRate: Rate = { perSecond: 16 * 1024, burst: 16 * smallBytesMax };

/** A token bucket that hands out future turns, so that those who wait need not poll. */
class TokenBucket {
  readonly #rate: Rate;
  #paidUntilMs = Number.NEGATIVE_INFINITY;

  constructor(rate: Rate) {
    this.#rate = rate;
  }

  /** @returns how long to wait */
  reserve(amount: number, nowMs: number): number {
    const msEach = 1_000 / this.#rate.perSecond;
    this.#paidUntilMs = Math.max(this.#paidUntilMs, nowMs - this.#rate.burst * msEach) + amount * msEach;
    return Math.max(0, this.#paidUntilMs - nowMs);
  }
}

/** Limits the number and the bytes of these saves, over all groups of a node. */
export class PauseSaves {
  readonly #saves = new TokenBucket(saveRate);
  readonly #bytes = new TokenBucket(byteRate);

  /** @returns how long to wait */
  reserve(bytes: number, nowMs: number): number {
    return Math.max(this.#saves.reserve(1, nowMs), this.#bytes.reserve(bytes, nowMs));
  }
}

export interface PauseWatchParts {
  readonly clock: Pick<Clock, 'nowMs' | 'after'>;
  readonly state: Pick<ReplicatedState, 'appCode' | 'appRuns'>;
  readonly budget: PauseSaves;
  /** Of the newest snapshot, which is the estimate for the next. */
  readonly sizeBytes: () => number;
  /** Returns false to be called again later. */
  readonly save: () => boolean;
}

export class PauseWatch {
  readonly #parts: PauseWatchParts;
  #savedRuns: number | undefined;
  #timer: Timer | undefined;
  /** A turn is kept while commands resume, so a group is charged once for each save. */
  #hasTurn = false;
  #isStopped = false;

  constructor(parts: PauseWatchParts) {
    this.#parts = parts;
  }

  applied(): void {
    if (this.#timer !== undefined || this.#isStopped) return;
    const { state } = this.#parts;
    if (state.appCode !== undefined && state.appRuns !== this.#savedRuns) this.#lookAfter(lookEveryMs);
  }

  /** A snapshot holds the current state. */
  saved(): void {
    this.#savedRuns = this.#parts.state.appRuns;
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #lookAfter(delayMs: number): void {
    const { clock, state, sizeBytes, save } = this.#parts;
    const runs = state.appRuns;
    this.#timer = clock.after(delayMs, () => {
      this.#timer = undefined;
      if (state.appRuns !== runs) return this.#lookAfter(lookEveryMs);
      if (runs === this.#savedRuns || sizeBytes() > smallBytesMax) return;
      if (!this.#hasTurn) return this.#lookAfter(this.#reserveTurn());
      if (!save()) return this.#lookAfter(lookEveryMs);
      this.#hasTurn = false;
      this.saved();
    });
  }

  #reserveTurn(): number {
    const { clock, budget, sizeBytes } = this.#parts;
    this.#hasTurn = true;
    return budget.reserve(sizeBytes(), clock.nowMs());
  }
}
