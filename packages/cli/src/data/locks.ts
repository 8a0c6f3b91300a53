/** `quorate lock` and `quorate locks`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { CodedError, messageOf, onAbort, printable } from '@quorate/core';
import type { ListedLock, Lock } from '@quorate/services';
import type { Command } from 'commander';
import { errorText } from '../output.ts';
import { type DataFlags, dataCommand, printEach, withData } from './data-command.ts';
import { recordJson } from './typed-json.ts';

const lockHelp = `
Waits for the lock, at most for --timeout. The command gets the fencing token in
QUORATE_TOKEN, and its exit code is passed on. If the lock is lost, the command
gets SIGTERM, and SIGKILL five seconds later; the exit code is then 1.

Example:
  quorate lock nightly-report -- node report.js`;

const killAfterMs = 5_000;

export function addLocks(program: Command): void {
  dataCommand(program, 'lock')
    .description('Run a command while holding a lock.')
    .argument('<name>', 'the lock')
    .argument('<command...>', 'the command and its arguments, after --')
    .addHelpText('after', lockHelp)
    .action(async (name: string, command: string[], flags: DataFlags) => {
      process.exitCode = await withData(flags, 'running', async (source, limits) => {
        const { Locks } = await import('@quorate/services');
        const locks = await Locks.open(source, limits);
        try {
          return await runUnder(await locks.acquire(name, limits), command);
        } finally {
          // The lock expires anyway, and the outcome of the command matters more.
          await locks.close().catch(() => undefined);
        }
      });
    });
  dataCommand(program, 'locks')
    .description('List the locks that are held or waited for.')
    .argument('[prefix]', 'default: all locks')
    .addHelpText('after', '\nA line has the name, the holders and the waiters. --json prints JSON Lines.')
    .action((prefix: string | undefined, flags: DataFlags) =>
      withData(flags, 'reads', async (source, limits) => {
        const { Locks } = await import('@quorate/services');
        const { isLaidOut } = await import('@quorate/services/internal');
        if (!(await isLaidOut(source, limits))) return;
        const locks = await Locks.open(source, limits);
        await printEach(locks.list(prefix ?? '', limits), flags.json === true ? recordJson : lineOf);
      }),
    );
}

function lineOf({ name, holders, waiters }: ListedLock): string {
  const held = holders.map(({ mode, token }) => `${mode} ${token}`).join(', ') || 'free';
  return `${printable(name)}\t${held}\t${waiters} waiting`;
}

/** @returns the exit code, as a shell would report it. @throws CodedError if the lock was lost meanwhile */
async function runUnder(lock: Lock, [program = '', ...given]: readonly string[]): Promise<number> {
  const env = { ...process.env, QUORATE_TOKEN: `${lock.token}` };
  const child = spawn(program, given, { stdio: 'inherit', env });
  // A terminal sends its SIGINT to the command too.
  const forwarded: NodeJS.Signals[] = process.stdin.isTTY
    ? ['SIGTERM', 'SIGHUP']
    : ['SIGINT', 'SIGTERM', 'SIGHUP'];
  for (const name of forwarded) process.on(name, () => child.kill(name));
  onAbort(lock.signal, () => {
    if (child.kill('SIGTERM')) setTimeout(() => child.kill('SIGKILL'), killAfterMs).unref();
  });
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    if (!lock.signal.aborted) return code ?? 128 + constants.signals[signal];
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    process.stderr.write(
      errorText(`cannot run ${program}: ${isMissing ? 'it does not exist' : messageOf(error)}`),
    );
    return isMissing ? 127 : 126;
  }
  const line = `the lock was lost while the command ran: ${messageOf(lock.signal.reason)}`;
  throw new CodedError('ERR_LEASE_EXPIRED', line, { name: lock.name });
}
