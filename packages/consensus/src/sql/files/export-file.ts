/** Writes the database of one group as an ordinary SQLite file. It is taken from a backup, which is of one moment. */
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { CodedError, messageOf } from '@quorate/core';
import { abortedBy } from '@quorate/core/internal';
import { type FileSystem, nodeFileSystem } from '@quorate/storage';
import { checkedChunks, pathOf } from '../../cluster/app/content.ts';
import { readManifest } from '../../cluster/maintenance/backup/manifest.ts';
import { withoutHeader } from '../../cluster/maintenance/backup/needed-files.ts';
import { readImage } from '../pages.ts';
import { markerQuery } from './import-file.ts';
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
      await file.datasync();
    } catch (error) {
      // The state of another kind of group may be shorter than the head of an image.
      if (bytes > 0 || !(error instanceof CodedError) || error.code !== 'ERR_FRAME_INVALID') throw error;
      throw noDatabase(group);
    } finally {
      await file.close();
    }
    requireComplete(`${scratch}/database`, group);
    requireFree(path);
    await fileSystem.rename(`${scratch}/database`, path);
    await fileSystem.syncDirectory(dirname(resolve(path)));
    return bytes;
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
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
