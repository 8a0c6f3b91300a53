/** The states and files in a backup: each is a file in `data`, named by its SHA-256, so equal ones are stored once. */
import { createHash } from 'node:crypto';
import { dirname } from 'node:path';
import { CodedError, hasCode } from '@quorate/core';
import type { File, FileSystem } from '@quorate/storage';
import { errnoOf } from '@quorate/storage/internal';
import { dataName } from '../membership/cluster-directory.ts';

export interface Content {
  /** In hexadecimal. */
  readonly sha256: string;
  readonly sizeBytes: number;
}

export type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

const chunkBytes = 256 * 1024;

export function pathOf(folder: string, { sha256 }: Content): string {
  return `${folder}/${dataName}/${sha256}`;
}

export function backupDamaged(path: string, what: string): CodedError {
  return new CodedError('ERR_LOG_CORRUPT', `the backup is damaged: ${path}: ${what}`, { path });
}

/** Writes from the start of the file, and does not sync. */
export async function writeChunks(file: File, chunks: Chunks): Promise<Content> {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  for await (const chunk of chunks) {
    hash.update(chunk);
    await file.write([chunk], sizeBytes);
    sizeBytes += chunk.byteLength;
  }
  return { sha256: hash.digest('hex'), sizeBytes };
}

/** @throws CodedError ERR_LOG_CORRUPT, after the last chunk at the latest, if the file is not as expected */
export async function* checkedChunks(
  fileSystem: FileSystem,
  path: string,
  { sha256, sizeBytes }: Content,
): AsyncGenerator<Uint8Array> {
  const file = await fileSystem.open(path, 'read').catch((error: unknown) => {
    throw errnoOf(error) === 'ENOENT' ? backupDamaged(path, 'the file is missing') : error;
  });
  try {
    const found = await file.sizeBytes();
    if (found !== sizeBytes) throw backupDamaged(path, `it has ${found} bytes instead of ${sizeBytes}`);
    const hash = createHash('sha256');
    for (let offset = 0; offset < sizeBytes; offset += chunkBytes) {
      const chunk = new Uint8Array(Math.min(chunkBytes, sizeBytes - offset));
      await file.read(chunk, offset);
      hash.update(chunk);
      yield chunk;
    }
    if (hash.digest('hex') !== sha256) throw backupDamaged(path, 'the checksum does not match');
  } finally {
    await file.close();
  }
}

/** Reads the file only for its checksum. @throws CodedError ERR_LOG_CORRUPT */
export async function verifyContent(fileSystem: FileSystem, folder: string, content: Content): Promise<void> {
  for await (const _ of checkedChunks(fileSystem, pathOf(folder, content), content));
}

/** The names in a folder, without the one that a file system keeps in its root. */
export async function namesIn(fileSystem: FileSystem, folder: string): Promise<readonly string[]> {
  return (await fileSystem.list(folder)).filter((name) => name !== 'lost+found');
}

/**
 * Makes the path to a folder durable, which the caller may just have created without a sync. A folder that cannot be opened
 * or synced at all, such as one without read permission, is skipped.
 */
export async function syncParents(fileSystem: FileSystem, folder: string): Promise<void> {
  for (let child = folder; child !== dirname(child); child = dirname(child)) {
    await fileSystem.syncDirectory(dirname(child)).catch((error: unknown) => {
      if (errnoOf(error) === 'EIO' || hasCode(error, 'ERR_DISK_FULL')) throw error;
    });
  }
}

export function notEmpty(folder: string, found: string, what: string): CodedError {
  const line = `${folder} holds ${JSON.stringify(found)}; ${what} needs a folder that is empty or does not exist`;
  return new CodedError('ERR_FOREIGN_DATA', line, { directory: folder, found });
}
