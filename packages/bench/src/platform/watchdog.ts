/**
 * Has another process end our child processes and remove our directories when this one ends without doing so: after
 * `kill -9`, a crash, or a second Ctrl-C.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import type { Leftover } from './watchdog-process.ts';

const watched = new Set<Leftover>();
let toWatchdog: Socket | undefined;

/** @returns a function that takes the order back, to be called when the process has ended or the directory is gone */
export function removeIfLeft(leftover: Leftover): () => void {
  watched.add(leftover);
  tellWatchdog();
  return () => {
    watched.delete(leftover);
    tellWatchdog();
  };
}

/** Has a child process killed if it outlives this one. */
export function killIfLeft(child: ChildProcess): void {
  if (child.pid !== undefined) child.once('exit', removeIfLeft({ pid: child.pid }));
}

function tellWatchdog(): void {
  toWatchdog ??= startWatchdog();
  toWatchdog.write(`${JSON.stringify([...watched])}\n`);
}

function startWatchdog(): Socket {
  const script = fileURLToPath(new URL('./watchdog-process.js', import.meta.url));
  // Detached, so that a signal to the whole process group spares it; and without the user's NODE_OPTIONS.
  const child = spawn(process.execPath, [script], {
    detached: true,
    windowsHide: true,
    env: {},
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  const input = child.stdin as Socket;
  for (const part of [child, input]) {
    // Without a watchdog this process still cleans up after itself, so its failure stops no measurement.
    part.on('error', () => {});
    part.unref();
  }
  return input;
}
