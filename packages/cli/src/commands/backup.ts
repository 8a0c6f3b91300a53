/** `quorate backup` and `quorate restore`. */
import { resolve } from 'node:path';
import type { BackupSummary } from '@quorate/consensus';
import type { Command } from 'commander';
import { endingSignal } from '../ending-signal.ts';
import { bytesText, counted, field } from '../layout.ts';
import { type OutputFlags, print } from '../output.ts';
import { type ClientFlags, clientCommand, withCluster } from './client-command.ts';

const backupHelp = `
The backup is written on this machine, while the cluster keeps serving. Needs
the full secret. A backup that fails or is interrupted leaves the folder empty.

Example:
  quorate backup ./backups/friday`;

const restoreHelp = `
The directory holds all members of a new cluster, which has the data of the
backup. Its revisions and fencing tokens continue from higher numbers.

Example:
  quorate restore ./backups/friday ./restored`;

export function addBackup(program: Command): void {
  clientCommand(program, 'backup')
    .description('Write a consistent backup of a running cluster.')
    .argument('<folder>', 'a folder that is empty or does not exist')
    .addHelpText('after', backupHelp)
    .action(async (folder: string, flags: ClientFlags) => {
      const summary = await withCluster(flags, (cluster, limits) => cluster.backup(folder, limits));
      print(flags, summary, [...field('Backup', resolve(folder)), ...summaryLines(summary)]);
    });
}

export function addRestore(program: Command): void {
  program
    .command('restore')
    .description('Create the directory of a new cluster from a backup.')
    .argument('<backup>', 'the folder of a backup')
    .argument('<directory>', 'a directory that is empty or does not exist')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', restoreHelp)
    .action(async (backup: string, directory: string, flags: OutputFlags) => {
      const { Cluster } = await import('@quorate/consensus');
      const summary = await Cluster.restore(backup, { directory, signal: endingSignal() });
      print(flags, summary, [...field('Restored', resolve(directory)), ...summaryLines(summary.backup)]);
    });
}

function summaryLines({ timeMs, members, missingNodes, groups, files, bytes }: BackupSummary): string[] {
  const missing = `${missingNodes.join(', ')}: data that only their service actors had is not in the backup`;
  return [
    ...field('Taken', new Date(timeMs).toISOString()),
    ...field('Members', members.join(', ')),
    ...field(
      'Holds',
      `${counted(groups, 'group')}, ${counted(files, 'file')} of service actors, ${bytesText(bytes)}`,
    ),
    ...(missingNodes.length === 0 ? [] : field('Missing', missing)),
  ];
}
