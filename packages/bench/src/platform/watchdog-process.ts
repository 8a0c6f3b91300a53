/** The watchdog: each line of its input lists what the bench would leave, and the input ends when the bench does. */
import { rmSync } from 'node:fs';
import { createInterface } from 'node:readline';

export type Leftover = { readonly pid: number } | { readonly directory: string };

let leftovers: readonly Leftover[] = [];
for await (const line of createInterface(process.stdin)) leftovers = JSON.parse(line);

// The latest first: a process ends before its directory is removed.
for (const leftover of leftovers.toReversed()) {
  try {
    if ('pid' in leftover) process.kill(leftover.pid, 'SIGKILL');
    else remove(leftover.directory);
  } catch {
    // A process may have ended with the bench, and the others are still to be removed.
  }
}

/** A process that is being killed can still make a file, and the retries of `rmSync` would not see that one. */
function remove(directory: string, attempts = 10): void {
  try {
    rmSync(directory, { recursive: true, force: true });
  } catch (error) {
    if (attempts === 1) throw error;
    remove(directory, attempts - 1);
  }
}
