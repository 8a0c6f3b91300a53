/** `quorate backup` and `quorate restore`. */

import { resolve } from 'node:path';
import type { BackupProgress, BackupSummary, RestoreProgress, RestoreSummary } from '@quorate/cluster';
import { isRecord } from '@quorate/core/internal';
import type { Command } from 'commander';
import { fileError } from '../config/text-file.ts';
import { endingSignal } from '../ending-signal.ts';
import { bytesText, counted, field } from '../layout.ts';
import { print } from '../output.ts';
import { ProgressLine } from '../progress.ts';
import { type ClientFlags, clientCommand, withCluster } from './client-command.ts';
import { type StoredFlags, storedCommand, targetOf } from './stored-target.ts';

const backupHelp = `
The backup is written on this machine, while the cluster keeps serving. Needs
the full secret. A backup that fails or is interrupted leaves the folder empty.

On etcd or PostgreSQL, no instance has to run, but the file must name the app's
state machines, except those of actors in rows.

Example:
  quorate backup ./backups/friday`;

const restoreHelp = `
The directory holds all members of a new cluster, which has the data of the
backup. Its revisions and fencing tokens continue from higher numbers. To run
it on several machines, pass it to "quorate split". If an algorithm is a key of
"protocols", add --config with the file that has that key.

With --config in place of the directory, the backup is restored into the empty
directory or prefix that the file names in storage. If that has "actors":
"rows", the actors without a version become rows.

Example:
  quorate restore ./backups/friday ./restored`;

/** Less is copied in a moment. */
const shownBytesMin = 8 * 2 ** 20;
const mebibytes = (bytes: number): number => Math.floor(bytes / 2 ** 20);

export function addBackup(program: Command): void {
  clientCommand(program, 'backup')
    .description('Write a consistent backup of a running cluster.')
    .argument('<folder>', 'a folder that is empty or does not exist')
    .option('--close', 'on a store: first end all writes permanently')
    .addHelpText('after', backupHelp)
    .action(async (folder: string, flags: ClientFlags & { readonly close?: boolean }) => {
      using progress = new ProgressLine();
      const onProgress = ({ attempt, bytes }: BackupProgress): void => {
        if (bytes >= shownBytesMin) progress.show(`Pass ${attempt}, MiB processed`, mebibytes(bytes));
      };
      const options = { onProgress, ...(flags.close === true && { close: true }) };
      const summary = await withCluster(
        flags,
        (cluster, limits) => cluster.backup(folder, { ...limits, ...options }),
        async ({ store, ...modules }, limits) => {
          const { Cluster } = await import('@quorate/cluster');
          return Cluster.backup(folder, { ...store, ...modules, ...limits, ...options });
        },
      );
      progress.clear();
      print(flags, summary, [...field('Backup', resolve(folder)), ...summaryLines(summary)]);
    });
}

export function addRestore(program: Command): void {
  storedCommand(program, 'restore')
    .description('Create the directory of a new cluster from a backup.')
    .argument('<backup>', 'the folder of a backup')
    .argument('[directory]', 'a directory that is empty or does not exist')
    .addHelpText('after', restoreHelp)
    .action(async (backup: string, directory: string | undefined, flags: StoredFlags) => {
      const target = await restoreTargetOf(directory, flags);
      const { Cluster } = await import('@quorate/cluster');
      const { placeOf } = await import('@quorate/storage/stores/store-options');
      // The services convert actors into rows.
      if ('postgres' in target) await import('@quorate/services');
      using progress = new ProgressLine();
      const onProgress = ({ bytes, totalBytes }: RestoreProgress): void => {
        if (totalBytes >= shownBytesMin)
          progress.show('MiB restored', mebibytes(bytes), mebibytes(totalBytes));
      };
      const summary = await Cluster.restore(backup, { ...target, onProgress, signal: endingSignal() });
      progress.clear();
      const place =
        'directory' in target
          ? resolve(target.directory)
          : `${placeOf(target).prefix} in ${placeOf(target).name}`;
      print(flags, summary, [
        ...field('Restored', place),
        ...summaryLines(summary.backup),
        ...homeLines(summary),
      ]);
    });
}

async function restoreTargetOf(directory: string | undefined, flags: StoredFlags) {
  const target = await targetOf(directory, flags);
  if ('store' in target) return target.store;
  const { readConfig } = await import('../config/config.ts');
  const path = (directory ?? flags.directory) === undefined ? flags.config : undefined;
  if (path !== undefined && isRecord(readConfig(path).options['nodes']))
    throw fileError(
      path,
      'its directory is that of one member; restore into another one, and run "quorate split"',
    );
  const { modulesOf } = await import('../config/cluster-options.ts');
  const { protocols } = modulesOf(flags.config);
  return { ...target, ...(protocols && { protocols }) };
}

function homeLines({ inRows, inLog = [] }: RestoreSummary): string[] {
  if (inRows === undefined) return [];
  const kept = `${inLog.join(', ')}: only actors without a version can become rows`;
  return [
    ...field('In rows', inRows.join(', ') || 'no actors'),
    ...(inLog.length === 0 ? [] : field('In log', kept)),
  ];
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
