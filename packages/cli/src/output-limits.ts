/** How long a command waits for the reader of its output, and what happens if the output cannot be written. */
import { CodedError } from '@quorate/core';
import { endingSignal, exitNow, noteCutShort } from './ending-signal.ts';
import { errorText } from './output.ts';
import { hasUnwritten, stderr, stdout } from './standard-streams.ts';

/** After a signal or the deadline, a reader still gets this long to take what is pending. */
const patienceMs = 1_000;

let deadlineMs = Number.POSITIVE_INFINITY;
let isLog = false;

export function limitOutputTo(timeoutMs: number): void {
  deadlineMs = performance.now() + timeoutMs;
}

/** The output is not the result of this command, so its loss is no failure and delays no exit. */
export function treatOutputAsLog(): void {
  isLog = true;
}

export function handleOutputErrors(): void {
  stderr.on('error', () => undefined);
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    // A reader such as `head` may close the pipe before all is written.
    if (isLog || error.code === 'EPIPE') return;
    stderr.write(errorText(`ERR_DISK_FAILED: cannot write the standard output: ${error.message}`));
    process.exitCode = 1;
  });
}

/**
 * Writes each item as fast as the reader takes them. It ends early if the output has failed or the reader has gone.
 * @throws CodedError ERR_ABORTED, ERR_ASK_TIMEOUT if the reader stalls
 */
export async function writeEach<T>(
  items: AsyncIterable<T> | Iterable<T>,
  contentOf: (item: T) => string | Uint8Array,
): Promise<void> {
  let isGone = false;
  stdout.once('error', () => (isGone = true));
  for await (const item of items) {
    if (isGone) return;
    if (!stdout.write(contentOf(item))) await drained();
    if (isGone) return;
  }
}

/** To be called when the command has cleaned up. Until a signal or the deadline, pending output keeps the process alive. */
export function exitDespiteOutput(): void {
  const signal = endingSignal();
  setInterval(() => {
    const isStalled = [stdout, stderr].some(hasUnwritten);
    if (!isStalled || !(isLog || signal.aborted || performance.now() >= deadlineMs)) return;
    if (!isLog) noteCutShort();
    exitNow(Number(process.exitCode ?? 0) || (isLog ? 0 : 1));
  }, patienceMs).unref();
}

function drained(): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setInterval(() => {
      const line = 'the output is incomplete, because its reader has stalled';
      if (endingSignal().aborted) reject(new CodedError('ERR_ABORTED', `interrupted: ${line}`));
      else if (performance.now() >= deadlineMs)
        reject(new CodedError('ERR_ASK_TIMEOUT', `timed out: ${line}`));
      else return;
      finish();
    }, patienceMs);
    const finish = (): void => {
      clearInterval(timer);
      stdout.off('drain', finish).off('error', finish);
      resolve();
    };
    stdout.on('drain', finish).on('error', finish);
  });
}
