/** Reads and writes the pages of one file. */
import { CodedError } from '@quorate/core';
import { writeDurably } from '@quorate/storage/internal';
import type { PageFile } from './page-folder.ts';
import { type ChangesHead, damaged, isIntact, pageBytes, stampAt } from './page-format.ts';

/**
 * Blocks the thread.
 * @param slot the place of the page in the file
 * @throws CodedError ERR_DISK_FAILED, ERR_LOG_CORRUPT
 */
export function readPage({ file, path }: PageFile, into: Buffer, number: number, slot = number): Buffer {
  if (file.readNow === undefined)
    throw new CodedError(
      'ERR_DISK_FAILED',
      `${path}: SQL and durable actors need a file system with readNow`,
      {
        path,
      },
    );
  if (file.readNow(into, slot * pageBytes) === pageBytes && isIntact(into, number)) return into;
  throw damaged(path, `page ${number} is damaged`);
}

/** The pages are not checked. Those beyond the end of the file hold zeros. */
export async function readChunk(from: PageFile | undefined, first: number, count: number): Promise<Buffer> {
  const chunk = Buffer.alloc(count * pageBytes);
  await from?.file.read(chunk, first * pageBytes);
  return chunk;
}

/** @param staged the pages with these ascending numbers, one after the other */
export async function writePages(
  { file }: PageFile,
  numbers: readonly number[],
  staged: Buffer,
): Promise<void> {
  const writes: Promise<void>[] = [];
  for (let from = 0, to = 1; from < numbers.length; to++) {
    const first = numbers[from] as number;
    if (numbers[to] === first + to - from) continue;
    writes.push(file.write([staged.subarray(from * pageBytes, to * pageBytes)], first * pageBytes));
    from = to;
  }
  // No write may still be pending when a failed merge is repeated.
  for (const write of await Promise.allSettled(writes)) if (write.status === 'rejected') throw write.reason;
}

export function writeStamp({ file }: PageFile, stamp: number): Promise<void> {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(stamp);
  return writeDurably(file, [bytes], stampAt);
}

/** Whether the file has all of the changes. @throws CodedError ERR_LOG_CORRUPT if it is older or newer than they are */
export async function isMerged(base: PageFile, { before, stamp }: ChangesHead): Promise<boolean> {
  const found = (await readChunk(base, 0, 1)).readUInt32LE(stampAt);
  if ([...before, stamp, stamp + 1].includes(found)) return found === stamp + 1;
  throw damaged(base.path, 'the file does not belong to the snapshot that the log names');
}
