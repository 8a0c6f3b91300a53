/** `quorate sql`: runs statements, and moves a database from and to an SQLite file. */
import { resolve } from 'node:path';
import { type Command, Option } from 'commander';
import { type ClientFlags, clientCommand, limitsOf, withCluster } from '../commands/client-command.ts';
import { bytesText, field } from '../layout.ts';
import { print } from '../output.ts';
import { ProgressLine } from '../progress.ts';
import { runImport } from './import.ts';
import { runSql } from './run.ts';

const runHelp = `
The first write creates the database. The word "run" may be left out.
A script is atomic: if a statement fails, nothing changes.
--work and --memory are limits.work and limits.memoryMiB of a statement that
writes. Each billion delays this database for about a quarter of a second, and
each node needs up to twice the memory. A single SELECT prints any number of
rows, as of one moment, and has no time limit unless you give --timeout.

Examples:
  quorate sql shop "select * from users where name = ?" Ann
  quorate sql shop --typed "update users set age = ? where id = ?" null 7
  quorate sql shop --typed "delete from users where id = :id" '{"id":7}'
  quorate sql shop schema.sql`;

const importHelp = `
Copies the schema and all rows, while the cluster keeps serving. Do not use the
file or the database until the import has finished. Warnings come first, and
name what will work differently than in the file.

A dump is first loaded into a temporary file, so TMPDIR needs room for the
database and for sorting its largest index.

Examples:
  quorate sql import shop ./shop.db
  sqlite3 shop.db .dump | quorate sql import shop -`;

const exportHelp = `
The file holds the database as of one moment. Without --backup, a temporary
backup of the whole cluster is written next to it, which needs the full secret.
This also works for a group of defineSqlMachine; the default group is 0.

Example:
  quorate sql export shop ./shop.db`;

export function addSql(program: Command): void {
  const sql = program
    .command('sql')
    .description('Run SQL, or import or export an SQLite file.')
    .addHelpText('after', '\nExample:\n  quorate sql shop "select count(*) from users"');
  clientCommand(sql, 'run', { isDefault: true })
    .description('Run a statement or a script, and print the results.')
    .argument('<database>', 'the name of the database')
    .argument('[sql]', 'its text, a .sql file, or the standard input (-)')
    .argument('[values...]', 'a string for each ? in the statement')
    .option('--typed', 'read the values as JSON; an object names them')
    .option('--work <billions>', 'raise the limit of instructions, from 1 to 100', Number)
    .option('--memory <MiB>', 'raise the limit of memory, from 128 to 2000', Number)
    .addHelpText('after', runHelp)
    .action(runSql);
  clientCommand(sql, 'import')
    .description('Copy an SQLite file or a dump into a new or empty database.')
    .argument('<database>', 'the name of the database')
    .argument('<file>', 'an SQLite file, a dump, or - to read a dump')
    .option('--restart', 'first discard the database if its import is unfinished')
    .addHelpText('after', importHelp)
    .action(runImport);
  clientCommand(sql, 'export')
    .description('Write a database as an SQLite file.')
    .argument('<database>', 'the name of the database')
    .argument('<file>', 'a file that does not exist')
    .addOption(
      new Option('--backup <folder>', 'read this backup instead of a cluster').conflicts([
        'config',
        'directory',
      ]),
    )
    .addHelpText('after', exportHelp)
    .action(runExport);
}

async function runExport(group: string, path: string, flags: ClientFlags & { readonly backup?: string }) {
  const { Cluster } = await import('@quorate/cluster');
  const { exportFile } = await import('@quorate/sql/internal');
  using progress = new ProgressLine();
  const onProgress = (bytes: number) => progress.show('MiB written', Math.floor(bytes / 2 ** 20));
  const backUp = (folder: string) => {
    process.stderr.write('Taking a temporary backup\n');
    return withCluster(
      flags,
      (cluster, limits) => cluster.backup(folder, limits),
      ({ store, ...modules }, limits) => Cluster.backup(folder, { ...store, ...modules, ...limits }),
    );
  };
  const { signal } = limitsOf(flags)();
  const bytes = await exportFile(path, { group, backup: flags.backup ?? backUp, signal, onProgress });
  progress.clear();
  print(flags, { path: resolve(path), bytes }, field('Exported', `${resolve(path)}, ${bytesText(bytes)}`));
}
