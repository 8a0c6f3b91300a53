/**
 * All code that waits or reads the time does so through a {@link Clock}: {@link systemClock} in production, and a
 * virtual one for each node in the simulator, which may drift.
 */
import { performance } from 'node:perf_hooks';
import timers from 'node:timers';

/** A timer that can be cancelled, also after it has fired. */
export interface Timer {
  cancel(): void;
}

/** The longest delay that a clock takes, in milliseconds: Node fires longer ones at once. About 24 days. */
export const delayMsMax = 2 ** 31 - 1;

/** The source of time and timers. */
export interface Clock {
  /** Milliseconds since some fixed moment, with fractions; never goes back. For deadlines and leases. */
  nowMs(): number;
  /** Milliseconds since 1970; may jump. For people, and for the `timeMs` of log entries. */
  wallMs(): number;
  /** Calls `run` once, not earlier than `delayMs` (0 to {@link delayMsMax}) from now. */
  after(delayMs: number, run: () => void): Timer;
  /**
   * Calls `run` after the messages that have already arrived were handled, and before any timer. Used to collect work
   * that is cheaper together, such as the messages of a frame or the entries of a disk write.
   */
  defer(run: () => void): void;
}

/**
 * Keeps the first function of `owner` that is no fake, so that fakes which a test of the app installs later do not count,
 * nor those that it had installed while this module was loaded, once they are gone.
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

/** Those of Sinon, Jest and Vitest have a `clock`; those of `node:test` are marked, or are bound methods. */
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

/** The real time, also while a test of the app has replaced the timers by fake ones. */
export const systemClock: Clock = {
  nowMs: () => monotonicMs(),
  wallMs: () => wallMs(),
  after(delayMs, run) {
    const handle = real.setTimeout()(run, delayMs);
    return { cancel: () => real.clearTimeout()(handle) };
  },
  defer(run) {
    real.setImmediate()(run);
  },
};
