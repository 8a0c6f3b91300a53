/**
 * Work that leaves nothing behind: what it started is stopped and what it made is removed, also when it fails and when
 * the process is interrupted, with Ctrl-C for one.
 */
import { rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { CodedError } from '@quorate/core';
import { removeIfLeft } from './watchdog.ts';

type Undo = () => void | Promise<void>;

/** SIGBREAK is Ctrl-Break on Windows, and never arrives elsewhere: https://nodejs.org/api/process.html#signal-events */
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'] as const;

/** An interrupted process ends after this time, even if not everything is undone. */
const undoMsMax = 10_000;

/** One Ctrl-C may arrive twice, from the terminal and from npm. A signal after this time is a second one. */
const sameInterruptMs = 1_000;

const undoings = new Set<{ readonly undo: Undo }>();
let endingSinceMs: number | undefined;
let finishEarly: (() => void) | undefined;
let finishingSinceMs: number | undefined;

/** Makes the first Ctrl-C call `finish` instead of ending the process, until this is called with `undefined`. */
export function finishOnCtrlC(finish: (() => void) | undefined): void {
  finishEarly = finish;
}

/** Whether Ctrl-C has asked for the results so far. No further work should start then. */
export function isFinishingEarly(): boolean {
  return finishingSinceMs !== undefined;
}

/** Whether the process is about to end because of a signal. Errors from then on are a consequence of it. */
export function isInterrupted(): boolean {
  return endingSinceMs !== undefined;
}

/**
 * Has `undo` run if the process is interrupted, before it ends; the latest one first.
 * @returns a function that takes the order back
 */
export function undoOnInterrupt(undo: Undo): () => void {
  if (undoings.size === 0) for (const signal of signals) process.on(signal, end);
  const entry = { undo };
  undoings.add(entry);
  return () => {
    undoings.delete(entry);
    if (undoings.size === 0 && !isInterrupted()) for (const signal of signals) process.off(signal, end);
  };
}

/** Works with what is being started, and stops it afterwards. */
export async function withStarted<Part, Result>(
  starting: Promise<Part>,
  stop: (part: Part) => Promise<void>,
  work: (part: Part) => Promise<Result>,
): Promise<Result> {
  const release = undoOnInterrupt(async () => stop(await starting));
  try {
    const part = await starting;
    try {
      return await work(part);
    } finally {
      await stop(part);
    }
  } finally {
    release();
  }
}

/**
 * Works in a new directory, and removes it afterwards.
 * @param purpose becomes part of the directory's name
 * @throws CodedError `ERR_DISK_FAILED` when no directory can be made, and whatever `work` throws
 */
export async function withTemporaryDirectory<T>(
  purpose: string,
  work: (directory: string) => Promise<T>,
): Promise<T> {
  const directory = await makeDirectory(purpose);
  const unwatch = removeIfLeft({ directory });
  const remove = (): void => {
    rmSync(directory, { recursive: true, force: true });
    unwatch();
  };
  const release = undoOnInterrupt(remove);
  try {
    return await work(directory);
  } finally {
    release();
    remove();
  }
}

async function makeDirectory(purpose: string): Promise<string> {
  try {
    return await mkdtemp(join(tmpdir(), `quorate-${purpose}-`));
  } catch (error) {
    const errno = (error as NodeJS.ErrnoException).code;
    const message = `cannot create a temporary directory in ${tmpdir()} (${errno}); set TMPDIR to use another location`;
    throw new CodedError('ERR_DISK_FAILED', message, { errno }, { cause: error });
  }
}

function end(signal: NodeJS.Signals): void {
  // By convention a process that a signal ended exits with 128 and the signal's number.
  const exitCode = 128 + constants.signals[signal];
  const exit = (): never => process.exit(exitCode);
  if (endingSinceMs !== undefined) {
    if (performance.now() - endingSinceMs > sameInterruptMs) exit();
    return;
  }
  if (signal === 'SIGINT') {
    if (finishEarly !== undefined && finishingSinceMs === undefined) {
      finishingSinceMs = performance.now();
      process.exitCode = exitCode;
      return finishEarly();
    }
    if (finishingSinceMs !== undefined && performance.now() - finishingSinceMs <= sameInterruptMs) return;
  }
  endingSinceMs = performance.now();
  setTimeout(exit, undoMsMax);
  void undoAll().then(exit, exit);
}

async function undoAll(): Promise<void> {
  for (const { undo } of [...undoings].reverse()) {
    try {
      await undo();
    } catch {
      // The others are still to be undone.
    }
  }
}
