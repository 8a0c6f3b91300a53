/** Measures how long a thread stays at one mark. It counts its own ticks, so a pause of the process blames no handler. */
import type { Clock } from '@quorate/core';
import { noTask, progressAt } from './handler-thread.ts';

const tickMs = 10;
/** A tick that comes later than this counts no more. */
const tickMsMax = 3 * tickMs;

export class Watchdog {
  /** The mark at the latest tick. */
  task = noTask;
  handler = 0;
  /** A task can run several handlers. */
  taskMs = 0;
  markMs = 0;
  /** Like `markMs`, without the time in which the handler has waited for answers of the node. */
  handlerMs = 0;
  /** The part of the time that counts towards `markMs` and `handlerMs`. */
  share = 1;
  readonly #clock: Clock;
  readonly #progress: Int32Array;
  readonly #onTick: () => boolean;
  #marks: number | undefined;
  #waitEdges = 0;
  #ownUs = 0;
  #isTicking = false;

  /** @param onTick returns whether the thread still has to be watched */
  constructor(clock: Clock, progress: Int32Array, onTick: () => boolean) {
    this.#clock = clock;
    this.#progress = progress;
    this.#onTick = onTick;
  }

  /** Counts from zero. A timer that is running is kept, so that frequent requests set none. */
  watch(): void {
    this.#marks = undefined;
    if (!this.#isTicking) this.#tickLater();
  }

  read(elapsedMs = 0): void {
    const task = Atomics.load(this.#progress, progressAt.task);
    this.handler = Atomics.load(this.#progress, progressAt.handler);
    const marks = Atomics.load(this.#progress, progressAt.marks);
    const countedMs = Math.min(elapsedMs, tickMsMax);
    const ownMs = Math.min(this.#ownPartOf(elapsedMs), tickMsMax);
    this.taskMs = this.#marks !== undefined && task === this.task ? this.taskMs + countedMs : 0;
    this.markMs = marks === this.#marks ? this.markMs + this.share * countedMs : 0;
    this.handlerMs = marks === this.#marks ? this.handlerMs + this.share * ownMs : 0;
    this.task = task;
    this.#marks = marks;
  }

  /** The thread reports its own time at each wait. If it has not waited since the last tick, all of the time was its own. */
  #ownPartOf(elapsedMs: number): number {
    const waitEdges = Atomics.load(this.#progress, progressAt.waitEdges);
    const hasWaited = waitEdges !== this.#waitEdges || waitEdges % 2 !== 0;
    const beforeUs = this.#ownUs;
    this.#waitEdges = waitEdges;
    this.#ownUs = hasWaited ? Atomics.load(this.#progress, progressAt.ownUs) : beforeUs + 1_000 * elapsedMs;
    return hasWaited ? Math.max(0, (this.#ownUs - beforeUs) | 0) / 1_000 : elapsedMs;
  }

  #tickLater(): void {
    const fromMs = this.#clock.nowMs();
    this.#isTicking = true;
    this.#clock.after(tickMs, () => {
      this.read(this.#clock.nowMs() - fromMs);
      if (this.#onTick()) this.#tickLater();
      else this.#isTicking = false;
    });
  }
}
