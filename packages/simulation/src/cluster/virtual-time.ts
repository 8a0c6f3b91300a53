/**
 * Virtual time: one queue of events for everything that waits in a simulation.
 *
 * Events run one after the other. Each runs to its end, then everything that was deferred to the end of the turn, then
 * every promise that has become ready, and only then does time move on. Events of the same moment run in the order in
 * which they were scheduled. So a run depends on its seed alone.
 */
import { nextTick } from 'node:process';
import { type Clock, invariant, type Timer } from '@quorate/core';

class Scheduled implements Timer {
  readonly atMs: number;
  /** Events of the same moment run in this order. */
  readonly order: number;
  readonly run: () => void;
  isCancelled = false;

  constructor(atMs: number, order: number, run: () => void) {
    this.atMs = atMs;
    this.order = order;
    this.run = run;
  }

  cancel(): void {
    this.isCancelled = true;
  }
}

/** Simulations start at this wall time: a fixed moment, so that stamps are the same in every run. */
const wallStartMs = Date.UTC(2026, 0, 1);

export class VirtualTime {
  /** The thread that has run last in this step. The promises that it has resolved count as its code. */
  running: NodeClock | undefined;
  /** How far all wall clocks have been set forward together, including those of later lives. */
  skippedMs = 0;
  #nowMs = 0;
  #order = 0;
  #steps = 0;
  readonly #heap: Scheduled[] = [];
  #deferred: (() => void)[] = [];
  /** Resolves when the last real work has ended; undefined while there is none. */
  #realWork: Promise<unknown> | undefined;

  get nowMs(): number {
    return this.#nowMs;
  }

  /** Runs `run` after `delayMs` (>= 0) of virtual time. */
  after(delayMs: number, run: () => void): Timer {
    invariant(delayMs >= 0, `a delay is not negative, got ${delayMs}`);
    this.#order += 1;
    const scheduled = new Scheduled(this.#nowMs + delayMs, this.#order, run);
    this.#push(scheduled);
    return scheduled;
  }

  /** Runs `run` at the end of the present turn. */
  defer(run: () => void): void {
    this.#deferred.push(run);
  }

  /** Takes no step until `work`, which waits for something real, has ended. Several run in the order of their calls. */
  standStillFor<T>(work: () => Promise<T>): Promise<T> {
    const outcome = Promise.resolve(this.#realWork).then(work);
    const ended = Promise.allSettled([outcome]).then(() => {
      if (this.#realWork === ended) this.#realWork = undefined;
    });
    this.#realWork = ended;
    return outcome;
  }

  /** It changes whenever something is scheduled or deferred within a step. */
  get planned(): number {
    return this.#order + this.#deferred.length;
  }

  /** Steps taken so far. */
  get steps(): number {
    return this.#steps;
  }

  /**
   * Takes step after step. One driver instead of a promise for each step: these are what a simulation consists of.
   * @param isOver asked before each step; what it throws, and what a step throws, rejects
   * @returns true as soon as `isOver` does, false when nothing is left to happen
   */
  runUntil(isOver: () => boolean): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const goOn = (): void => {
        if (this.#realWork !== undefined) return void this.#realWork.then(() => whenPromisesHaveRun(goOn));
        try {
          if (this.#deferred.length > 0) this.#runDeferred();
          else if (isOver()) return resolve(true);
          else if (!this.#step()) return resolve(false);
          whenPromisesHaveRun(goOn);
        } catch (error) {
          reject(error);
        }
      };
      goOn();
    });
  }

  /** Runs what is deferred and every promise that is ready, until neither is left. */
  settle(): Promise<boolean> {
    let hasSettled = false;
    this.defer(() => {
      hasSettled = true;
    });
    return this.runUntil(() => hasSettled);
  }

  /** @returns false when nothing is left to do */
  #step(): boolean {
    const next = this.#pop();
    if (next === undefined) return false;
    invariant(next.atMs >= this.#nowMs, 'time does not go back');
    this.#nowMs = next.atMs;
    this.#steps += 1;
    this.running = undefined;
    next.run();
    this.#runDeferred();
    return true;
  }

  #runDeferred(): void {
    if (this.#deferred.length === 0) return;
    const deferred = this.#deferred;
    this.#deferred = [];
    for (const run of deferred) run();
  }

  #push(scheduled: Scheduled): void {
    const heap = this.#heap;
    let at = heap.length;
    heap.push(scheduled);
    while (at > 0) {
      const above = (at - 1) >> 1;
      if (!isBefore(scheduled, heap[above] as Scheduled)) break;
      heap[at] = heap[above] as Scheduled;
      at = above;
    }
    heap[at] = scheduled;
  }

  #pop(): Scheduled | undefined {
    for (;;) {
      const first = this.#heap[0];
      const last = this.#heap.pop();
      if (first === undefined || last === undefined) return undefined;
      if (this.#heap.length > 0) this.#sink(last);
      if (!first.isCancelled) return first;
    }
  }

  #sink(moved: Scheduled): void {
    const heap = this.#heap;
    let at = 0;
    for (;;) {
      let below = 2 * at + 1;
      if (below >= heap.length) break;
      const right = below + 1;
      if (right < heap.length && isBefore(heap[right] as Scheduled, heap[below] as Scheduled)) below = right;
      if (!isBefore(heap[below] as Scheduled, moved)) break;
      heap[at] = heap[below] as Scheduled;
      at = below;
    }
    heap[at] = moved;
  }
}

function isBefore(a: Scheduled, b: Scheduled): boolean {
  return a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order);
}

const ready = Promise.resolve();

/**
 * Runs `run` when no promise can make progress without new events: no real I/O is in progress here. A tick that
 * a promise asks for comes when all promises that are ready are through; that costs no turn of the event loop.
 */
function whenPromisesHaveRun(run: () => void): void {
  void ready.then(() => nextTick(run));
}

/** A timer or message that waits for a node's thread. */
interface Task {
  readonly run: () => void;
  readonly isTimer: boolean;
}

export interface NodeClockOptions {
  /** How far this node's wall clock is off; default 0. */
  readonly wallSkewMs?: number;
  /** How fast its clocks run: 1.2 gains a fifth, 0.8 loses one; default 1. */
  readonly rate?: number;
  /** Called whenever anything has run in this life. */
  readonly ran?: () => void;
}

/**
 * The clock and the thread of one life of a node. When the life ends, its timers and deferred tasks are dropped. While
 * the thread is paused, or busy with a computation, they wait as they would in production, and then run one after the
 * other, however late.
 */
export class NodeClock implements Clock {
  readonly #time: VirtualTime;
  readonly #ran: () => void;
  #wallSkewMs: number;
  /** This clock's milliseconds for each millisecond of virtual time, and the moment since when that is so. */
  #rate: number;
  #since: { readonly timeMs: number; readonly ownMs: number };
  /** A clock that is behind has finer steps than virtual time, so a timer for its last step would never advance it. */
  #delayMsMin = 0;
  #isDead = false;
  #isPaused = false;
  /** The thread computes until then, in virtual time. */
  #busyUntilMs = 0;
  #waiting: Task[] = [];
  readonly #outputs: (() => void)[] = [];
  #isDrainScheduled = false;

  constructor(time: VirtualTime, options: NodeClockOptions = {}) {
    const { wallSkewMs = 0, rate = 1, ran = () => undefined } = options;
    this.#time = time;
    this.#wallSkewMs = wallSkewMs;
    this.#rate = rate;
    this.#ran = ran;
    this.#since = { timeMs: time.nowMs, ownMs: time.nowMs };
  }

  /** From now on the clocks run at `rate`; timers that are set already keep their time. */
  setRate(rate: number): void {
    invariant(rate > 0, 'a clock does not stand still');
    this.#since = { timeMs: this.#reachedMs(), ownMs: this.nowMs() };
    this.#rate = rate;
  }

  /** Sets the wall clock; the monotonic one continues as before. */
  jumpWall(byMs: number): void {
    this.#wallSkewMs += byMs;
  }

  /** Lets the clocks of a thread that has been paused for `durationMs` miss that time, as those of a suspended machine do. */
  miss(durationMs: number): void {
    invariant(this.#isPaused, 'a running thread would see its clock go back');
    this.#since = { timeMs: this.#reachedMs(), ownMs: this.nowMs() - durationMs * this.#rate };
    this.#delayMsMin = 1e-6;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  nowMs(): number {
    const { timeMs, ownMs } = this.#since;
    return ownMs + (this.#reachedMs() - timeMs) * this.#rate;
  }

  wallMs(): number {
    return wallStartMs + this.#time.skippedMs + Math.floor(this.nowMs() + this.#wallSkewMs);
  }

  after(delayMs: number, run: () => void): Timer {
    const sinceNowMs = this.#reachedMs() - this.#time.nowMs;
    const virtualMs = (delayMs > 0 ? Math.max(delayMs, this.#delayMsMin) : delayMs) / this.#rate;
    return this.#time.after(sinceNowMs + virtualMs, () => this.#whenFree({ run, isTimer: true }));
  }

  defer(run: () => void): void {
    this.#time.defer(() => this.whenRunning(run));
  }

  /** Runs `run` now, or as soon as the thread is free, or never if the life is over. */
  whenRunning(run: () => void): void {
    this.#whenFree({ run, isTimer: false });
  }

  /** Keeps the thread busy for so much virtual time: its clocks continue, and timers and messages wait. */
  spend(durationMs: number): void {
    if (durationMs > 0) this.#busyUntilMs = this.#reachedMs() + durationMs;
  }

  /** Delays an effect on the outside until the time spent so far has passed. It is lost if the thread ends earlier. */
  output(effect: () => void): void {
    const aheadMs = this.#reachedMs() - this.#time.nowMs;
    if (aheadMs === 0 && this.#outputs.length === 0) return effect();
    if (this.#isDead) return;
    // The queue keeps the order even if rounding swaps two of these timers.
    this.#outputs.push(effect);
    this.#time.after(aheadMs, () => this.#outputs.shift()?.());
  }

  pause(): void {
    this.#isPaused = true;
  }

  /**
   * @param timersFirst handles the timers that expired meanwhile before the messages; default: in the order of arrival
   * @returns how many timers expired meanwhile
   */
  resume(timersFirst = false): number {
    this.#isPaused = false;
    const timers = this.#waiting.filter(({ isTimer }) => isTimer);
    if (timersFirst) {
      this.#waiting = [...timers, ...this.#waiting.filter(({ isTimer }) => !isTimer)];
    }
    this.#drainLater();
    return timers.length;
  }

  /** Ends the life: nothing that this clock was asked to run will run. */
  end(): void {
    this.#isDead = true;
    this.#waiting = [];
    this.#outputs.length = 0;
  }

  #reachedMs(): number {
    return Math.max(this.#time.nowMs, this.#busyUntilMs);
  }

  #whenFree(task: Task): void {
    if (this.#isDead) return;
    const mustWait = this.#isPaused || this.#waiting.length > 0 || this.#busyUntilMs > this.#time.nowMs;
    if (!mustWait) return this.#do(task);
    this.#waiting.push(task);
    this.#drainLater();
  }

  #do(task: Task): void {
    this.#time.running = this;
    this.#ran();
    task.run();
  }

  #drainLater(): void {
    if (this.#isDrainScheduled || this.#isPaused || this.#waiting.length === 0) return;
    this.#isDrainScheduled = true;
    this.#time.after(this.#reachedMs() - this.#time.nowMs, () => {
      this.#isDrainScheduled = false;
      if (this.#isDead || this.#isPaused) return;
      // Each in a turn of its own, so that the next one sees its effects.
      const task = this.#busyUntilMs > this.#time.nowMs ? undefined : this.#waiting.shift();
      if (task !== undefined) this.#do(task);
      this.#drainLater();
    });
  }
}
