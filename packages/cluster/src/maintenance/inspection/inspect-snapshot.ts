/** Checks a snapshot, and the file of pages that it refers to if it is one of a state on disk. */
import { basename, dirname } from 'node:path';
import { isMerged, readChunk } from '@quorate/consensus/state/pages/page-file';
import { PageFolder } from '@quorate/consensus/state/pages/page-folder';
import {
  type ChangesHead,
  chunkPages,
  damaged,
  isIntact,
  pageBytes,
  pagesIn,
  readHead,
  readNumbers,
} from '@quorate/consensus/state/pages/page-format';
import { SnapshotChunks } from '@quorate/consensus/state/snapshot-chunks';
import { hasCode } from '@quorate/core';
import { freeIfLarge } from '@quorate/core/internal';
import type { FileSystem } from '@quorate/storage';
import type { SnapshotFile } from '@quorate/storage/internal';
import { withoutHeader } from '../backup/needed-files.ts';

/**
 * @param isNewest whether it is the newest that the log names, because the file of pages fits no other
 * @returns the size of the state on disk, or 0
 */
export async function inspectSnapshot(
  fileSystem: FileSystem,
  { path, group, read }: SnapshotFile,
  isNewest: boolean,
): Promise<number> {
  let bytes = 0;
  try {
    const chunks = read();
    const changes = await changesIn(chunks);
    for await (const _ of chunks);
    if (changes === undefined || !isNewest) return 0;
    bytes = changes.head.count * pageBytes;
    const folder = new PageFolder(fileSystem, dirname(dirname(path)), group);
    await checkPages(folder, changes).finally(() => folder.close());
  } catch (error) {
    // A running node may remove a snapshot while it is read, and it does so before it merges the next one.
    if ((await fileSystem.list(dirname(path))).includes(basename(path))) throw error;
  }
  return bytes;
}

interface Changes {
  readonly head: ChangesHead;
  readonly numbers: readonly number[];
}

/** Undefined for the snapshot of any other state. */
async function changesIn(chunks: AsyncIterable<Uint8Array>): Promise<Changes | undefined> {
  try {
    const reader = new SnapshotChunks(await withoutHeader(chunks));
    const head = await readHead(reader);
    return head.format === 2 ? { head, numbers: await readNumbers(reader, head) } : undefined;
  } catch (error) {
    if (hasCode(error, 'ERR_FOREIGN_DATA') || hasCode(error, 'ERR_FRAME_INVALID')) return undefined;
    throw error;
  }
}

async function checkPages(folder: PageFolder, { head, numbers }: Changes): Promise<void> {
  const base = await folder.open(head.file, 'read');
  const mayBeTorn = new Set((await isMerged(base, head)) ? [] : numbers);
  for (let first = 0; first < head.count; first += chunkPages) {
    const chunk = await readChunk(base, first, Math.min(chunkPages, head.count - first));
    for (const [number, page] of pagesIn(chunk, first))
      if (!mayBeTorn.has(number) && !isIntact(page, number))
        throw damaged(base.path, `page ${number} is damaged`);
    freeIfLarge(chunk);
  }
}
