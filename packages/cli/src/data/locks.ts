/** `quorate lock` and `quorate locks`. */
import { printable } from '@quorate/core';
import type { ListedLock } from '@quorate/services';
import type { Command } from 'commander';
import type { RunFlags } from '../lock/launch.ts';
import { checkOptionsInCommand } from '../lock/misread-options.ts';
import { type DataFlags, dataCommand, hasKeyStore, printEach, withData } from './data-command.ts';
import { recordJson } from './typed-json.ts';

const lockHelp = `
Waits for the lock, at most for --timeout. The command gets the fencing token in
QUORATE_TOKEN, and its exit code is passed on. The lock is held until the
processes that the command has started have ended too, except for daemons.

If the lock is lost, or quorate is killed, they all get SIGTERM, and SIGKILL
five seconds later, before the next holder gets the lock. The exit code after
a loss is 1.

On Windows, and with --foreground, this holds only for the command itself. On
macOS, a command that opens /dev/tty, as sudo does, needs --foreground.

Example:
  quorate lock nightly-report -- node report.js`;

export function addLocks(program: Command): void {
  program.hook('preSubcommand', (_, command) => {
    if (command.name() === 'lock') checkOptionsInCommand(command, program.args.slice(1));
  });
  dataCommand(program, 'lock')
    .description('Run a command while holding a lock.')
    .argument('<name>', 'the lock')
    .argument('<command...>', 'the command and its arguments, after --')
    .option('--foreground', 'neither await nor end what the command starts')
    .option('--hide-secret', 'do not pass QUORATE_SECRET on to the command')
    .addHelpText('after', lockHelp)
    .action(async (name: string, command: string[], flags: DataFlags & RunFlags) => {
      process.exitCode = await withData(flags, 'running', async (source, limits) => {
        const { Locks } = await import('@quorate/services');
        const { lockDelayMs, runUnder } = await import('../lock/run-under-lock.ts');
        const locks = await Locks.open(source, limits);
        try {
          return await runUnder(await locks.acquire(name, { ...limits, lockDelayMs }), command, flags);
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
        if (!(await hasKeyStore(source, limits))) return;
        const locks = await Locks.open(source, limits);
        await printEach(locks.list(prefix ?? '', limits), flags.json === true ? recordJson : lineOf);
      }),
    );
}

function lineOf({ name, holders, waiters }: ListedLock): string {
  const held = holders.map(({ mode, token }) => `${mode} ${token}`).join(', ') || 'free';
  return `${printable(name)}\t${held}\t${waiters} waiting`;
}
