/** `quorate sql import`: copies an SQLite file or a dump into a database. */
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cluster } from '@quorate/cluster';
import { type ClientFlags, limitsOf } from '../commands/client-command.ts';
import { withData } from '../data/data-command.ts';
import { bytesOf } from '../data/input.ts';
import { counted, field } from '../layout.ts';
import { print } from '../output.ts';
import { ProgressLine } from '../progress.ts';
import { sqlTextOf } from './script-input.ts';

type ImportFlags = ClientFlags & { readonly restart?: true };

const importStepMs = 60_000;

export async function runImport(name: string, path: string, flags: ImportFlags) {
  if (!(await isDump(path))) return copyFile(name, path, flags);
  const { loadDump } = await import('./load-dump.ts');
  // The load takes long and blocks this thread, so the cluster is checked first, but is not kept connected.
  await withData(flags, 'running', async () => undefined);
  const folder = await mkdtemp(join(tmpdir(), 'quorate-dump-'));
  try {
    const [file, dumpName] = [join(folder, 'database'), path === '-' ? 'the standard input' : path];
    using progress = new ProgressLine();
    await loadDump(dumpName, sqlTextOf(path), file, (line) => progress.show('Reading the dump; line', line));
    progress.clear();
    await copyFile(name, file, flags, { dumpName });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** A pipe can be read only once, so it has to be a dump. */
async function isDump(path: string): Promise<boolean> {
  if (path === '-') return true;
  const found = await stat(path).catch(() => undefined);
  if (found === undefined || found.isDirectory()) return false;
  if (found.isFile()) for await (const head of bytesOf(path)) return head.indexOf('SQLite format 3') !== 0;
  return true;
}

async function copyFile(name: string, path: string, flags: ImportFlags, origin: { dumpName?: string } = {}) {
  const { Database } = await import('@quorate/sql');
  const { hasUnfinishedImport, importFile } = await import('@quorate/sql/internal');
  const limits = limitsOf(flags);
  const callOptions = () => ({ timeoutMs: importStepMs, ...limits() });
  const summary = await withData(flags, 'running', async (cluster) => {
    using progress = new ProgressLine();
    const open = async () => {
      const database = await Database.open(cluster, name, limits());
      if (!flags.restart || !(await hasUnfinishedImport(database, callOptions()))) return database;
      await (cluster as Cluster).removeGroup(name, callOptions());
      return Database.open(cluster, name, callOptions());
    };
    return await importFile(path, {
      ...origin,
      open,
      callOptions,
      onWarning: (line) => process.stderr.write(`${field('Warning', line).join('\n')}\n`),
      onProgress: (table, rows) => progress.show(`Copying ${table}; rows so far`, rows),
    });
  });
  print(
    flags,
    summary,
    field('Imported', `${counted(summary.rows, 'row')} in ${counted(summary.tables, 'table')}`),
  );
}
