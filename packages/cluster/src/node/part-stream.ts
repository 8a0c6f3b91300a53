/** What a node gives to a backup, in numbered parts that are made only when they are asked for. */
import { createHash } from 'node:crypto';
import type { FileSystem } from '@quorate/storage';
import { errnoOf } from '@quorate/storage/internal';
import { type Part, partBytesMax, tryAgain } from '../format/backup-message.ts';

/** Reading a larger file for its checksum could take longer than the client waits for one answer. */
const summedBytesMax = 128 * 2 ** 20;

export class PartStream {
  readonly #parts: AsyncGenerator<Part>;
  /** Kept because its answer may be lost. */
  #latest: { readonly number: number; readonly part: Promise<Part | null> } | undefined;

  constructor(parts: AsyncGenerator<Part>) {
    this.#parts = parts;
  }

  /** Null after the last part. @param skips whether the client declines the file that the previous part has offered */
  read(number: number, skips = false): Promise<Part | null> {
    if (number === this.#latest?.number) return this.#latest.part;
    if (number !== (this.#latest?.number ?? -1) + 1) throw tryAgain(`part ${number} is not the next one`);
    const part = this.#parts.next(skips).then(({ done, value }) => (done === true ? null : value));
    this.#latest = { number, part };
    return part;
  }

  async close(): Promise<void> {
    await this.#parts.return(undefined).catch(() => undefined);
  }
}

/** The bytes of a snapshot, as one file. */
export async function* partsOfSnapshot(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Part> {
  let pieces: Uint8Array[] = [];
  let room = partBytesMax;
  for await (let chunk of chunks) {
    while (chunk.byteLength > room) {
      yield ['', Buffer.concat([...pieces, chunk.subarray(0, room)]), false];
      [chunk, pieces, room] = [chunk.subarray(room), [], partBytesMax];
    }
    pieces.push(chunk);
    room -= chunk.byteLength;
  }
  yield ['', Buffer.concat(pieces), true];
}

export async function* partsOfFiles(fileSystem: FileSystem, root: string): AsyncGenerator<Part> {
  for await (const path of pathsBelow(fileSystem, root)) yield* partsOfFile(fileSystem, root, path);
}

/** The checksums are of the bytes on the disk, so a damaged copy never passes for an intact one. */
export async function* offersOfFiles(fileSystem: FileSystem, root: string): AsyncGenerator<Part> {
  for await (const path of pathsBelow(fileSystem, root)) {
    const checksum = await checksumOf(partsOfFile(fileSystem, root, path));
    if (checksum === undefined) continue;
    const skips = yield [path, checksum, false];
    if (skips !== true) yield* partsOfFile(fileSystem, root, path);
  }
}

/** Undefined if there is no such file. */
async function checksumOf(parts: AsyncIterable<Part>): Promise<Uint8Array | undefined> {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  for await (const [, bytes, isLast] of parts) {
    hash.update(bytes);
    sizeBytes += bytes.byteLength;
    if (isLast) return hash.digest();
    if (sizeBytes > summedBytesMax) return new Uint8Array(0);
  }
  return undefined;
}

/** All files and empty folders below `root`, except those that are named as unfinished. */
async function* pathsBelow(fileSystem: FileSystem, root: string, folder = ''): AsyncGenerator<string> {
  for (const name of await namesIn(fileSystem, `${root}/${folder}`)) {
    if (name.endsWith('.tmp')) continue;
    const path = folder + name;
    const hasEntries = (await namesIn(fileSystem, `${root}/${path}`)).length > 0;
    yield* hasEntries ? pathsBelow(fileSystem, root, `${path}/`) : [path];
  }
}

/** None for a file. */
function namesIn(fileSystem: FileSystem, path: string): Promise<readonly string[]> {
  return fileSystem.list(path).catch((error: unknown) => {
    if (errnoOf(error) === 'ENOTDIR') return [];
    throw error;
  });
}

/** None for an empty folder, or for a file that is gone. */
export async function* partsOfFile(fileSystem: FileSystem, root: string, path: string): AsyncGenerator<Part> {
  try {
    const file = await fileSystem.open(`${root}/${path}`, 'read');
    try {
      // One byte more than the file has, so that a small file is one read and one part.
      const room = Math.min(partBytesMax, (await file.sizeBytes()) + 1);
      for (let offset = 0, isLast = false; !isLast; offset += room) {
        const bytes = new Uint8Array(room);
        const taken = await file.read(bytes, offset);
        isLast = taken < room;
        yield [path, bytes.subarray(0, taken), isLast];
      }
    } finally {
      await file.close();
    }
  } catch (error) {
    if (errnoOf(error) !== 'ENOENT' && errnoOf(error) !== 'EISDIR') throw error;
  }
}
