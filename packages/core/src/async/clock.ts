/**
 * All code that waits or reads the time does so through a {@link Clock}: {@link systemClock} in production, and a
 * virtual one for each node in the simulator, which may drift.
 */
import { availableParallelism } from 'node:os';
import { performance } from 'node:perf_hooks';
import timers from 'node:timers';
import { Pump } from './pump.ts';

/** A timer that can be cancelled, also after it has fired. */
export interface Timer {
  cancel(): void;
}

/** The longest delay that a clock accepts, in milliseconds (about 24 days). Node fires longer timers immediately. */
export const delayMsMax = 2 ** 31 - 1;

/**
 * The property under which a simulated clock, or an object of options, carries the platform of its thread. Everything that
 * runs in a thread has its clock, so no other parameter and no public option is needed.
 */
export const platformKey: unique symbol = Symbol.for('quorate.platform');

/** The source of time and timers. */
export interface Clock {
  /** Monotonic time in milliseconds, with fractions, from an arbitrary origin. Use it for deadlines and leases. */
  nowMs(): number;
  /**
   * Wall-clock time in milliseconds since 1970, which may jump. Used for display and for the `timeMs` of log entries.
   */
  wallMs(): number;
  /** Calls `run` once, not earlier than `delayMs` (0 to 2^31 - 1) from now. */
  after(delayMs: number, run: () => void): Timer;
  /**
   * Calls `run` after the pending promise reactions and the messages that have already arrived from other threads, in
   * the order of the calls. Use it to batch work, such as the messages of a frame or the entries of a disk write. A chain
   * of such calls lets timers and I/O run at least every few milliseconds.
   */
  defer(run: () => void): void;
}

/**
 * Keeps the first function of `owner` that is not a fake. This ignores fake timers that the app's tests install later,
 * and also those that were installed while this module was loaded, once they are removed.
 */
function firstReal<Owner extends object, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
): () => Owner[Name] {
  let kept = owner[name];
  let isReal = !isFake(kept as object);
  return () => {
    if (isReal) return kept;
    kept = owner[name];
    isReal = !isFake(kept as object);
    return kept;
  };
}

/**
 * The fakes of Sinon, Jest and Vitest have a `clock` property; those of `node:test` are marked, or are bound methods.
 */
function isFake(candidate: object): boolean {
  return (
    'clock' in candidate ||
    'isMock' in candidate ||
    String(Reflect.get(candidate, 'name')).startsWith('bound ')
  );
}

const real = {
  setTimeout: firstReal(timers, 'setTimeout'),
  clearTimeout: firstReal(timers, 'clearTimeout'),
  setImmediate: firstReal(timers, 'setImmediate'),
};
const monotonicMs = performance.now.bind(performance);
const wallMs = isFake(Date) ? () => Date.now() : Date.now;

const nextTick = isFake(process.nextTick) ? undefined : process.nextTick;
const resolved = Promise.resolve();

/** On one core, polling would only keep the other thread from answering. */
const pollMs = availableParallelism() > 1 ? 0.2 : 0;

/** The pump of this thread. */
export const threadPump = new Pump(
  {
    nowMs: monotonicMs,
    afterPromises(run) {
      // A tick that is requested by a promise reaction runs when no reaction is left.
      if (nextTick !== undefined) void resolved.then(() => nextTick(run));
      else real.setImmediate()(run);
    },
    afterIo: (run) => void real.setImmediate()(run),
    block: (bell, ms) => void Atomics.wait(bell, 0, 0, ms),
  },
  pollMs,
);

/** The real clock. It keeps working while the app's tests use fake timers. */
export const systemClock: Clock = {
  nowMs: monotonicMs,
  wallMs: () => wallMs(),
  after(delayMs, run) {
    threadPump.noteTimer(delayMs);
    const handle = real.setTimeout()(run, delayMs);
    return { cancel: () => real.clearTimeout()(handle) };
  },
  defer: (run) => threadPump.defer(run),
};

/** Like `systemClock.after`, but the timer does not keep the process alive. */
export function afterInBackground(delayMs: number, run: () => void): Timer {
  const handle = real.setTimeout()(run, delayMs).unref();
  return { cancel: () => real.clearTimeout()(handle) };
}
