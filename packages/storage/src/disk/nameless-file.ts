/** Files that no other process can open, and that the system frees when they are closed, however their process ends. */
import { randomUUID } from 'node:crypto';
import { closeSync, constants, openSync, unlinkSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { CodedError } from '@quorate/core';
import { marginBytesOf } from './disk-reserve.ts';
import { type File, knownSpace } from './file-system.ts';
import { nodeFileSystem } from './node-file-system.ts';
import { linuxRules, rulesOf } from './platform.ts';
import { poolCalls } from './system-calls.ts';

export type NamelessFile = Pick<File, 'read' | 'write' | 'close'> & {
  readNow(into: Uint8Array, position: number): number;
};

/** The free space is read once for so much growth. */
const stepBytes = 8 * 2 ** 20;
const privateFileMode = 0o600;

/**
 * For data that should leave the memory. The file leaves a margin of the disk to the other files of the app.
 * @throws CodedError ERR_DISK_FULL, ERR_DISK_FAILED, also if the directory lies in memory
 */
export async function openNamelessFile(directory: string): Promise<NamelessFile> {
  if (await liesInMemory(directory))
    throw new CodedError('ERR_DISK_FAILED', `${directory} lies in memory itself`, { path: directory });
  const disk = nodeFileSystem({ ...poolCalls, open: async (path) => openWithoutName(path) });
  const file = await disk.open(join(directory, `quorate-${randomUUID()}`), 'create');
  let allowedBytes = 0;
  return {
    read: (into, position) => file.read(into, position),
    readNow: (into, position) => file.readNow?.(into, position) ?? 0,
    async write(buffers, position) {
      if (position >= allowedBytes) {
        const space = await knownSpace(disk, directory);
        if (space !== undefined && space.freeBytes < marginBytesOf(space) + stepBytes)
          throw new CodedError('ERR_DISK_FULL', `${directory} is nearly full`, { path: directory });
        allowedBytes = Math.max(allowedBytes, position + stepBytes);
      }
      await file.write(buffers, position);
    },
    close: () => file.close(),
  };
}

async function liesInMemory(directory: string): Promise<boolean> {
  if (process.platform !== 'linux') return false;
  const { type } = await statfs(directory).catch(() => ({ type: 0 }));
  return linuxRules.memoryTypes.includes(type >>> 0);
}

/** It is synchronous, so that the thread does nothing else while the file has a name. */
function openWithoutName(path: string): number {
  const { O_RDWR, O_CREAT, O_EXCL } = constants;
  try {
    if (process.platform === 'linux')
      return openSync(dirname(path), linuxRules.namelessFlags | O_RDWR | O_EXCL, privateFileMode);
  } catch {
    // Not every file system supports that. Any other error occurs again below.
  }
  const { removeOnCloseFlags } = rulesOf();
  const descriptor = openSync(path, (removeOnCloseFlags ?? 0) | O_RDWR | O_CREAT | O_EXCL, privateFileMode);
  try {
    if (removeOnCloseFlags === undefined) unlinkSync(path);
    return descriptor;
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}
