/**
 * Finds the task or step that waits for real I/O or a real timer, for which a simulation never gives the event loop a turn.
 *
 * To have started something real proves nothing, because it may be a log line or a timeout that nobody awaits. So the watch
 * then stops virtual time, and lets the event loop run. An attempt that ends meanwhile has waited for something real. If a
 * busy machine or a slow server prevents that proof, the attempt is only named when the workload fails or ends.
 */
import { asyncWrapProviders, createHook } from 'node:async_hooks';
import { systemClock, type Timer } from '@quorate/core';
import { pause } from '@quorate/core/internal';
import type { VirtualTime } from '../cluster/virtual-time.ts';

/** The virtual time between two looks at the attempts. */
const lookEveryMs = 100;
/** The real time that one look takes at least, for work such as hashing that Node does not list as active. */
const lookMsMin = 5;
/** The real time that all looks of a simulation may take together. */
const looksMsMax = 1_000;
/** A longer real timer may be a timeout around a slow mock, so no look lets it fire. */
const sleepMsMax = 500;
/** An attempt that has run for less virtual time is not worth a mention. */
const stalledMs = 1_000;
const namedMax = 3;
export const advice =
  'Real I/O, timers and imports do not run in a simulation: replace them with mocks, and let a slow mock wait with cluster.sleep';

interface Attempt {
  readonly name: string;
  readonly beganAtMs: number;
}

interface RealTimer {
  /** Node has no public way to read the delay, which is negative after `clearTimeout`. */
  readonly handle: { readonly _idleTimeout: number };
  readonly virtualAtMs: number;
  readonly realAtMs: number;
}

export class RealWaitWatch {
  violation: string | undefined;
  readonly #time: VirtualTime;
  readonly #running = new Set<Attempt>();
  /** The names of the attempts that ended only by their signal, after something real had begun. */
  readonly #aborted = new Set<string>();
  /** It slows every promise, so it is enabled only while an attempt runs. */
  readonly #hook = createHook({ init: (_id, type, _trigger, resource) => this.#note(type, resource) });
  /** These describe the time since no attempt ran. */
  #timers: RealTimer[] = [];
  #hasBegunIo = false;
  #activeBefore = 0;
  #nextLook: Timer | undefined;
  #looksMs = 0;
  /** In virtual time. The looks become rarer as the latest real work gets older. */
  #workAtMs = 0;
  #lookedAtMs = 0;
  #isOwnTimer = false;
  #isOver = false;

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  watch<T>(name: string, signal: AbortSignal, run: () => T | PromiseLike<T>): Promise<T> {
    if (this.#isOver) return Promise.resolve(run());
    if (this.#running.size === 0) this.#begin();
    const attempt = { name, beganAtMs: this.#time.nowMs };
    this.#running.add(attempt);
    const end = (): void => {
      if (signal.aborted && this.#hasBegunReal) this.#aborted.add(name);
      this.#running.delete(attempt);
      if (this.#running.size === 0) this.#rest();
    };
    try {
      const outcome = Promise.resolve(run());
      outcome.then(end, end);
      return outcome;
    } catch (error) {
      end();
      throw error;
    }
  }

  /** Names the attempts that may explain a failure of the workload. */
  get suspicion(): string | undefined {
    if (this.violation !== undefined) return undefined;
    const stalled = [...this.#running].filter(({ beganAtMs }) => this.#time.nowMs - beganAtMs >= stalledMs);
    const names = [...stalled.map(({ name }) => name), ...this.#aborted];
    if (names.length === 0) return undefined;
    return `${listOf(names, ' and ')} did not finish, and may have waited for real I/O or a real timer`;
  }

  /** For a workload that has passed, possibly without noticing that an attempt never ended. */
  get warning(): string | undefined {
    return this.#running.size > 0 && this.#hasBegunReal ? this.suspicion : undefined;
  }

  stop(): void {
    this.#isOver = true;
    this.#rest();
  }

  get #hasBegunReal(): boolean {
    return this.#hasBegunIo || this.#timers.length > 0;
  }

  #begin(): void {
    this.#timers = [];
    this.#hasBegunIo = false;
    this.#activeBefore = activeIo();
    this.#hook.enable();
    this.#lookLater();
  }

  #rest(): void {
    this.#hook.disable();
    this.#nextLook?.cancel();
  }

  #note(type: string, resource: object): void {
    if (type === 'PROMISE' || this.#isOwnTimer) return;
    if (type === 'Timeout') {
      const handle = resource as RealTimer['handle'];
      this.#timers.push({ handle, virtualAtMs: this.#time.nowMs, realAtMs: systemClock.nowMs() });
    } else if (type === 'Immediate' || type in asyncWrapProviders) this.#hasBegunIo = true;
    else return;
    this.#workAtMs = this.#time.nowMs;
  }

  #lookLater(): void {
    this.#nextLook = this.#time.after(lookEveryMs, () => {
      this.#lookLater();
      this.#timers = this.#timers.filter((timer) => delayOf(timer) >= 0);
      const isSuspect = this.#hasBegunIo || this.#timers.some((timer) => this.#isOverdueSleep(timer));
      const { nowMs } = this.#time;
      const isDue = nowMs - this.#workAtMs >= 2 * (this.#lookedAtMs - this.#workAtMs);
      if (!isSuspect || !isDue || this.#looksMs >= looksMsMax) return;
      this.#lookedAtMs = nowMs;
      void this.#time.standStillFor(() => this.#look());
    });
  }

  async #look(): Promise<void> {
    const [attempts, planned, beganMs] = [[...this.#running], this.#time.planned, systemClock.nowMs()];
    const spentMs = (): number => systemClock.nowMs() - beganMs;
    const isPending = (): boolean =>
      spentMs() < lookMsMin ||
      activeIo() > this.#activeBefore ||
      this.#timers.some(
        (timer) => this.#isOverdueSleep(timer) && realAgeOf(timer) < delayOf(timer) + lookMsMin,
      );
    // A timer that must not fire keeps half of its delay as a margin for a busy machine.
    const mayWait = (): boolean =>
      this.#looksMs + spentMs() < looksMsMax &&
      this.#timers.every(
        (timer) => delayOf(timer) < 0 || this.#isOverdueSleep(timer) || realAgeOf(timer) < delayOf(timer) / 2,
      );
    while (this.violation === undefined && mayWait()) {
      const isLast = !isPending();
      this.#isOwnTimer = true;
      const turn = pause(systemClock, 1);
      this.#isOwnTimer = false;
      await turn;
      const ended = attempts.filter((attempt) => !this.#running.has(attempt));
      if (ended.length > 0) this.#blame(ended, ' and ');
      else if (this.#time.planned !== planned) this.#blame(attempts, ' or ');
      if (isLast) break;
    }
    this.#looksMs += spentMs();
  }

  #blame(attempts: readonly Attempt[], joint: string): void {
    const names = attempts.map(({ name }) => name);
    this.violation = `${listOf(names, joint)} waited for real I/O or a real timer. ${advice}`;
  }

  /** Whether the timer is short, and would have fired by now in a real run. */
  #isOverdueSleep(timer: RealTimer): boolean {
    const delayMs = delayOf(timer);
    return delayMs >= 0 && delayMs < sleepMsMax && delayMs <= this.#time.nowMs - timer.virtualAtMs;
  }
}

const delayOf = ({ handle }: RealTimer): number => handle._idleTimeout;
const realAgeOf = ({ realAtMs }: RealTimer): number => systemClock.nowMs() - realAtMs;

function activeIo(): number {
  return process.getActiveResourcesInfo().filter((type) => type !== 'Timeout').length;
}

function listOf(names: readonly string[], joint: string): string {
  const all = [...new Set(names)];
  const rest = all.length > namedMax ? [`${all.length - namedMax} more`] : [];
  return [...all.slice(0, namedMax), ...rest].join(joint);
}
