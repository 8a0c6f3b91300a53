/** Turns the signals that ask a process to end into an `AbortSignal`, for the commands that have to clean up. */
import { constants } from 'node:os';
import { isExitBlocked } from './standard-streams.ts';

/**
 * Windows has no SIGTERM. It sends SIGINT for Ctrl-C, SIGBREAK for Ctrl-Break, and SIGHUP some seconds before it ends the
 * processes of a closed console: https://nodejs.org/api/process.html#signal-events
 */
const names: readonly NodeJS.Signals[] =
  process.platform === 'win32' ? ['SIGINT', 'SIGBREAK', 'SIGHUP'] : ['SIGINT', 'SIGTERM'];

/** One Ctrl-C may arrive twice, from the terminal and from npm. A signal after this time is a second one. */
const sameSignalMs = 1_000;

const ending = new AbortController();
let isListening = false;
let isInterrupted = false;
let firstAtMs: number | undefined;

/** From the first call on, only a second signal ends the process. The reason of the abort is the signal's name. */
export function endingSignal(): AbortSignal {
  if (!isListening) for (const name of names) process.on(name, beginEnding);
  isListening = true;
  return ending.signal;
}

export function beginEnding(name: NodeJS.Signals): void {
  firstAtMs ??= performance.now();
  if (performance.now() - firstAtMs > sameSignalMs) {
    noteCutShort(name);
    exitNow(128 + constants.signals[name]);
  }
  ending.abort(name);
}

/**
 * The command has not completed. If SIGINT is the reason, the process will die of that signal when it exits, because
 * a shell continues its script after a child that has merely failed.
 */
export function noteCutShort(signal: unknown = ending.signal.reason): void {
  if (signal !== 'SIGINT' || isInterrupted) return;
  isInterrupted = true;
  process.once('exit', raiseInterrupt);
}

function raiseInterrupt(): void {
  process.exitCode = 128 + constants.signals.SIGINT;
  // Windows would report the exit code 1, and process 1 ignores a signal that it does not handle.
  if (process.platform === 'win32' || process.pid === 1) return;
  process.removeAllListeners('SIGINT').kill(process.pid, 'SIGINT');
}

/** Ends the process and drops what has not been written. */
export function exitNow(code: number): never {
  if (isExitBlocked()) {
    if (isInterrupted) raiseInterrupt();
    process.kill(process.pid, 'SIGKILL');
  }
  process.exit(code);
}

/** Until the result is disposed of, the ending signals and the `others` go only to `handle`. */
export function divertSignals(others: readonly NodeJS.Signals[], handle: NodeJS.SignalsListener): Disposable {
  const all = new Set([...names, ...others]);
  endingSignal();
  for (const name of all) process.on(name, handle).off(name, beginEnding);
  return {
    [Symbol.dispose]() {
      for (const name of names) process.on(name, beginEnding);
      for (const name of all) process.off(name, handle);
    },
  };
}
