/** `quorate recover`: says what may be lost, asks for confirmation, and makes a new cluster from the survivors. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { RecoveryPlan } from '@quorate/cluster/maintenance/move/recover';
import { CodedError } from '@quorate/core';
import type { Command } from 'commander';
import { requireYes } from '../confirm.ts';
import { parseWhole } from '../data/data-command.ts';
import { endingSignal } from '../ending-signal.ts';
import { counted, field, table, wrapped } from '../layout.ts';
import { print } from '../output.ts';
import { directoryAndOut, type StoredFlags, storedCommand } from './stored-target.ts';

interface RecoverFlags extends StoredFlags {
  readonly from?: string;
  readonly with?: readonly string[];
  readonly assumeStopped?: boolean;
  readonly again?: boolean;
  readonly countFrom?: number;
  readonly yes?: boolean;
}

const defaultConfig = 'quorate.json';

const help = `
Use it only if the cluster or a shard has permanently lost its majority. Stop
all members that are left, and copy their directories to one machine. It takes
the newest data of each shard and file from them, shows what may be lost, and
asks before it changes anything. It refuses while any member is running. If it
is interrupted, run it again with the same arguments.

OUT becomes the directory of a new cluster with one member. The directories
that were read can never be started again, and other members are rejected until
their directories are emptied. Fencing tokens continue from higher numbers.

The log is replayed, so the configuration file has to name the app's own state
machines, if it has any. Without --config they come from ${defaultConfig}.

Examples:
  quorate recover ./data ./recovered
  quorate recover ./data ./recovered --with ./data-b --with ./data-c`;

export function addRecover(program: Command): void {
  storedCommand(program, 'recover')
    .description('Rebuild a cluster after it or a shard has lost its majority.')
    .usage('[options] [directory] <out>')
    .argument('[directory]', 'the directory of a surviving member')
    .argument('[out]', 'a directory that is empty or does not exist')
    .option(
      '--with <directory>',
      'the directory of another survivor (repeatable)',
      (one, earlier: readonly string[] = []) => [...earlier, one],
    )
    .option('--from <name>', 'use only this member of a directory with several')
    .option('--assume-stopped', "ignore an unidentified listener at a member's address")
    .option('--again', 'redo a recovery whose result is permanently lost')
    .option('--count-from <number>', 'new fencing tokens exceed it (default: from the clock)', parseWhole(1))
    .option('--yes', 'do not ask for confirmation')
    .addHelpText('after', help)
    .action(async (first: string | undefined, second: string | undefined, flags: RecoverFlags) => {
      const [directory, out] = await directoryAndOut(first, second, flags);
      const { modulesOf } = await import('../config/cluster-options.ts');
      const { readConfig } = await import('../config/config.ts');
      const { requireMembersStopped } = await import('../running-members.ts');
      const path = flags.config ?? (existsSync(defaultConfig) ? defaultConfig : undefined);
      const config = path === undefined ? undefined : readConfig(path);
      const { from, with: others, again, countFrom, assumeStopped = false } = flags;
      // The replay has to see the same clock as in a node's thread, and no app runs in this one.
      (await import('@quorate/consensus/ambient')).replaceGlobals();
      // The services register their state machine, and the blocks that their files need.
      await import('@quorate/services');
      await import('@quorate/sql');
      const { recover } = await import('@quorate/cluster/maintenance/move/recover');
      const signal = endingSignal();
      const summary = await recover(directory, out, {
        ...{ ...modulesOf(path), from, others, again, countFrom, signal },
        requireStopped: (addresses) => requireMembersStopped(addresses, { config, assumeStopped, signal }),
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

async function confirm(
  plan: RecoveryPlan,
  { yes, json, again }: RecoverFlags,
  signal: AbortSignal,
): Promise<void> {
  const warning =
    'All writes since the earlier recovery are lost. No member of the cluster that it made may ever start again.';
  const lines = [...planLines(plan), ...(again === true ? field('Again', warning) : [])];
  (json === true ? process.stderr : process.stdout).write(`${lines.join('\n')}\n\n`);
  if (yes === true) return;
  if (!process.stdin.isTTY)
    throw new CodedError('ERR_OPTION_INVALID', 'nothing was changed: without a terminal, confirm with --yes');
  await requireYes('recover, and to disable the original permanently', signal);
}

function planLines({
  survivors,
  damaged,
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
            `no copy was found of ${counted(names.length, thing)}, which will fail with ERR_DATA_LOST:`,
          ),
          ...names.flatMap((name) => wrapped(name, '  ')),
        ];
  const unread = formerMembers.filter((name) => !survivors.includes(name));
  const isWhole = lostGroups.length + lostFiles.length === 0 && groups.every(({ isComplete }) => isComplete);
  const advice = `${unread.join(', ')}. If one of them still has its data, do not confirm: add its directory with --with, or omit --from.`;
  return [
    ...field(survivors.length === 1 ? 'Survivor' : 'Survivors', survivors.join(', ')),
    ...field('Dropped', formerMembers.join(', ') || 'no other member'),
    ...field('Last write', timeOf(lastWriteMs)),
    '',
    ...table([
      ['group', 'last entry', 'last write', 'complete'],
      ...groups.map((group) => [
        group.name,
        group.lastIndex,
        timeOf(group.lastWriteMs),
        group.isComplete ? 'yes' : 'unknown',
      ]),
    ]),
    '',
    ...lacking('Shards', 'group', lostGroups),
    ...lacking('Files', 'file', lostFiles),
    ...damaged.flatMap((problem) => field('Skipped', problem)),
    ...(isWhole || unread.length === 0 ? [] : field('Not read', advice)),
    ...field(
      'Risks',
      'A group that is not known to be complete loses the acknowledged writes that had reached no survivor. The keys of AvailableKv are lost. ' +
        'Writes that were never acknowledged may take effect. Each group ends at its own moment, so a recent transaction across shards may be incomplete. ' +
        'The dropped members must stay stopped: a majority of them would be a second cluster. ' +
        'A survivor that was removed while it was down does not know that: if the cluster has other members by now, do not confirm.',
    ),
  ];
}
