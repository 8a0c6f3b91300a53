/**
 * A scratch file, with the checksum of each block in memory. It is never synced, so the system may drop a write without
 * reporting it. The former page would then come back, and the checksum inside that page would still match.
 */
import { crc32 } from 'node:zlib';
import { pageBytes, pagesIn } from '@quorate/consensus/state/pages/page-format';
import { CodedError, invariant, messageOf } from '@quorate/core';
import { InvariantError } from '@quorate/core/internal';
import type { File } from '@quorate/storage';
import type { NamelessFile } from '@quorate/storage/internal';

/**
 * Reads and writes begin at the border of a page. A read returns only what was written last.
 * @param onDamage is not told of an asynchronous read, which may overlap with a write, and is repeated by `readNow`
 */
export function verified(file: NamelessFile, onDamage: (error: CodedError) => void): File {
  const checksums: number[] = [];
  let isClosed = false;
  const requireIntact = (bytes: Uint8Array, position: number, readBytes: number): number => {
    for (const [number, block] of blocksOf(bytes, position))
      if (readBytes < bytes.length || checksums[number] !== checksumOf(block))
        throw new Error(`block ${number} differs from what was written`);
    return readBytes;
  };
  const unused = (): Promise<never> =>
    Promise.reject(new InvariantError('a scratch file is only read and written'));
  return {
    read: async (into, position) => requireIntact(into, position, await file.read(into, position)),
    readNow(into, position) {
      try {
        return requireIntact(into, position, file.readNow(into, position));
      } catch (cause) {
        // V8 may refuse the stack for a deep query, which says nothing about the disk.
        if (isClosed || cause instanceof RangeError) throw cause;
        const line = `the scratch file is damaged (${messageOf(cause)})`;
        const error = new CodedError('ERR_DISK_FAILED', line, {}, { cause });
        onDamage(error);
        throw error;
      }
    },
    write([bytes, ...others], position) {
      invariant(bytes !== undefined && others.length === 0, 'a scratch file is written from one buffer');
      for (const [number, block] of blocksOf(bytes, position)) checksums[number] = checksumOf(block);
      return file.write([bytes], position);
    },
    datasync: async () => undefined,
    sizeBytes: unused,
    truncate: unused,
    close() {
      isClosed = true;
      return file.close();
    },
  };
}

function blocksOf({ buffer, byteOffset, length }: Uint8Array, position: number): ReturnType<typeof pagesIn> {
  return pagesIn(Buffer.from(buffer, byteOffset, length), position / pageBytes);
}

/** A page ends with its own CRC, so all versions of it have the same CRC as a whole. Its end therefore goes first. */
function checksumOf(block: Buffer): number {
  return crc32(block.subarray(0, -8), crc32(block.subarray(-8)));
}
