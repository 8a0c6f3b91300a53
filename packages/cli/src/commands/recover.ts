/** `quorate recover`: says what may be lost, asks for confirmation, and makes a new cluster from one survivor. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { RecoveryPlan } from '@quorate/consensus/internal';
import { CodedError } from '@quorate/core';
import { type Command, InvalidArgumentError } from 'commander';
import { endingSignal } from '../ending-signal.ts';
import { counted, field, table, wrapped } from '../layout.ts';
import { type OutputFlags, print } from '../output.ts';

interface RecoverFlags extends OutputFlags {
  readonly config?: string;
  readonly from?: string;
  readonly countFrom?: number;
  readonly yes?: boolean;
}

const defaultConfig = 'quorate.json';

const help = `
Use it only if a majority of the members is permanently lost. Stop all that are
left, and run it for one of them. It shows what may be lost and asks before it
changes anything. If it is interrupted, run it again with the same arguments.

OUT becomes the directory of a new cluster with this one member. DIRECTORY can
never be started again, and the other members are rejected until their
directories are emptied. Fencing tokens continue from higher numbers.

The log is replayed, so the configuration file has to name the app's own state
machines, if it has any.

Example:
  quorate recover ./data ./recovered`;

export function addRecover(program: Command): void {
  program
    .command('recover')
    .description('Create a new cluster from a member that has lost its majority.')
    .argument('<directory>', 'the directory of the surviving member')
    .argument('<out>', 'a directory that is empty or does not exist')
    .option('--config <file>', `the configuration file (default: ${defaultConfig}, if it exists)`)
    .option('--from <name>', 'the survivor, if the directory holds several members')
    .option('--count-from <number>', 'new fencing tokens exceed it (default: from the clock)', parseCount)
    .option('--yes', 'do not ask for confirmation')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', help)
    .action(async (directory: string, out: string, flags: RecoverFlags) => {
      const { modulesOf } = await import('../config/cluster-options.ts');
      const modules = modulesOf(flags.config ?? (existsSync(defaultConfig) ? defaultConfig : undefined));
      // The services register their state machine, and the blocks that their files need.
      await import('@quorate/services');
      const { recover } = await import('@quorate/consensus/internal');
      const signal = endingSignal();
      const summary = await recover(directory, out, {
        ...{ ...modules, from: flags.from, countFrom: flags.countFrom, signal },
        confirm: (plan) => confirm(plan, flags, signal),
      });
      print(flags, summary, [
        ...field('Recovered', resolve(out)),
        ...field('Cluster', `${summary.clusterId}, with the one member ${summary.member}`),
        ...field('Tokens', `continue above ${summary.countFrom}`),
        ...field(
          'Next',
          `Start ${summary.member} on the new directory, restart all clients, and add members that start on empty directories.`,
        ),
      ]);
    });
}

async function confirm(plan: RecoveryPlan, { yes, json }: RecoverFlags, signal: AbortSignal): Promise<void> {
  (json === true ? process.stderr : process.stdout).write(`${planLines(plan).join('\n')}\n\n`);
  if (yes === true) return;
  if (!process.stdin.isTTY)
    throw new CodedError('ERR_OPTION_INVALID', 'nothing was changed: without a terminal, confirm with --yes');
  const answer = await ask('Type "yes" to recover, and to disable the original permanently: ', signal);
  if (answer.trim().toLowerCase() !== 'yes') throw new CodedError('ERR_ABORTED', 'nothing was changed');
}

/** Resolves with an empty answer at the end of the input, at Ctrl-C, or when the signal aborts. */
function ask(question: string, signal: AbortSignal): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr, signal });
  return new Promise<string>((answered) => {
    terminal.once('close', () => answered(''));
    terminal.question(question, answered);
  }).finally(() => terminal.close());
}

function planLines({
  member,
  formerMembers,
  groups,
  lastWriteMs,
  lostGroups,
  lostFiles,
}: RecoveryPlan): string[] {
  const timeOf = (ms: number): string => (ms === 0 ? 'none' : new Date(ms).toISOString());
  const lacking = (title: string, thing: string, names: readonly string[]): string[] =>
    names.length === 0
      ? field(title, 'none is missing')
      : [
          ...field(
            title,
            `${member} lacks ${counted(names.length, thing)}, which will fail with ERR_DATA_LOST:`,
          ),
          ...names.flatMap((name) => wrapped(name, '  ')),
        ];
  return [
    ...field('Survivor', member),
    ...field('Dropped', formerMembers.join(', ') || 'no other member'),
    ...field('Last write', timeOf(lastWriteMs)),
    '',
    ...table([
      ['group', 'last entry', 'last write'],
      ...groups.map((group) => [group.name, group.lastIndex, timeOf(group.lastWriteMs)]),
    ]),
    '',
    ...lacking('Shards', 'group', lostGroups),
    ...lacking('Files', 'file', lostFiles),
    ...field(
      'Risks',
      `Acknowledged writes that had not reached ${member} are lost, and so are the keys of AvailableKv. ` +
        'Writes that were never acknowledged may take effect. Each group ends at its own moment, so a recent transaction across shards may be incomplete. ' +
        'The dropped members must stay stopped: a majority of them would be a second cluster.',
    ),
  ];
}

function parseCount(text: string): number {
  if (/^[1-9]\d{0,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Allowed: a positive whole number.');
}
