/** Writes the database of one group as an ordinary SQLite file. It is taken from a backup, which is of one moment. */
import { existsSync } from 'node:fs';
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { checkedChunks, pathOf } from '@quorate/cluster/app/content';
import { readManifest } from '@quorate/cluster/maintenance/backup/manifest';
import { withoutHeader } from '@quorate/cluster/maintenance/backup/needed-files';
import { readImage } from '@quorate/consensus/state/pages/pages';
import { CodedError, messageOf } from '@quorate/core';
import { abortedBy } from '@quorate/core/internal';
import { type FileSystem, nodeFileSystem } from '@quorate/storage';
import { markerQuery } from './import-file.ts';
import { ScratchDatabase } from './scratch-database.ts';
import { SourceFile } from './source-file.ts';

const sqliteMagic = Buffer.from('SQLite format 3\0');

export interface ExportOptions {
  /** The name of the group, or the number of one without a name. */
  readonly group: string;
  /** The folder of a backup, or a function that writes one. */
  readonly backup: string | ((folder: string) => Promise<unknown>);
  readonly signal: AbortSignal;
  onProgress(bytes: number): void;
}

/** The file appears only when it is complete and durable, and only its owner can read it. @returns its size in bytes */
export async function exportFile(path: string, options: ExportOptions): Promise<number> {
  const { group, backup, signal, onProgress } = options;
  const fileSystem = nodeFileSystem();
  requireFree(path);
  const unwritable = (error: unknown): never => {
    throw new CodedError('ERR_DISK_FAILED', `${path} cannot be written: ${messageOf(error)}`, { path });
  };
  const scratch = await mkdtemp(`${path}.partial-`).catch(unwritable);
  try {
    if (typeof backup !== 'string') await backup(`${scratch}/backup`);
    const image = await imageIn(fileSystem, typeof backup === 'string' ? backup : `${scratch}/backup`, group);
    await writeFile(`${scratch}/database`, '', { mode: 0o600 }).catch(unwritable);
    const file = await fileSystem.open(`${scratch}/database`, 'update');
    let bytes = 0;
    try {
      await readImage(image, async (pages) => {
        if (signal.aborted) throw abortedBy(signal);
        // Durable actors are in pages too.
        if (bytes === 0 && !sqliteMagic.equals(pages.subarray(0, sqliteMagic.length)))
          throw noDatabase(group);
        await file.write([pages], bytes);
        bytes += pages.length;
        onProgress(bytes);
      });
    } catch (error) {
      // The state of another kind of group may be shorter than the head of an image.
      if (bytes > 0 || !(error instanceof CodedError) || error.code !== 'ERR_FRAME_INVALID') throw error;
      throw noDatabase(group);
    } finally {
      await file.close();
    }
    requireComplete(`${scratch}/database`, group);
    // The compact copy needs the room.
    await rm(`${scratch}/backup`, { recursive: true, force: true });
    await writeCompact(fileSystem, `${scratch}/database`, `${scratch}/compact`).catch(unwritable);
    if (signal.aborted) throw abortedBy(signal);
    requireFree(path);
    await fileSystem.rename(`${scratch}/compact`, path);
    await fileSystem.syncDirectory(dirname(resolve(path)));
    return (await stat(path)).size;
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

/** The unused bytes of the pages can hold deleted rows. */
async function writeCompact(fileSystem: FileSystem, from: string, to: string): Promise<void> {
  {
    using database = new ScratchDatabase(from, 'r+');
    database.compactInto(to);
  }
  const file = await fileSystem.open(to, 'update');
  await file.datasync().finally(() => file.close());
}

function noDatabase(name: string): CodedError {
  return new CodedError('ERR_FOREIGN_DATA', `group ${name} holds no SQL database`, { name });
}

function requireComplete(path: string, name: string): void {
  using file = new SourceFile(path);
  if ([...file.rows(markerQuery)].length === 0) return;
  const line = `the import into ${name} has not finished. Wait for it, repeat it with --restart, or drop the table quorate_unfinished_import to keep the partial copy`;
  throw new CodedError('ERR_FOREIGN_DATA', line, { name });
}

/** SQLite would apply a leftover journal to the new file. */
function requireFree(path: string): void {
  const suffix = ['', '-wal', '-journal'].find((one) => existsSync(path + one));
  if (suffix !== undefined)
    throw new CodedError(
      'ERR_FOREIGN_DATA',
      `${path}${suffix} exists already: remove it, or name another file`,
      { path },
    );
}

async function imageIn(
  fileSystem: FileSystem,
  folder: string,
  name: string,
): Promise<AsyncIterable<Uint8Array>> {
  const { groups } = await readManifest(fileSystem, folder);
  const names = groups.map((group) => group.name ?? String(group.number));
  const group = groups[names.lastIndexOf(name)];
  if (group !== undefined) return withoutHeader(checkedChunks(fileSystem, pathOf(folder, group), group));
  throw new CodedError(
    'ERR_NOT_FOUND',
    `there is no group ${name}; the groups are ${names.slice(0, 30).join(', ')}`,
    { name },
  );
}
