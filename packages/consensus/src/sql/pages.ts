/** The pages of one database, and their image: the bytes that a snapshot of the whole database consists of. */
import { crc32 } from 'node:zlib';
import { CodedError } from '@quorate/core';
import { SnapshotChunks } from '../state/state-bytes.ts';
import { type PageStore, pageBytes, reservedBytes } from './engine/page-store.ts';

const checksumAt = pageBytes - reservedBytes;
const chunkPages = 64;
const imageFormat = 1;

/** The replicated state beside the pages. */
export interface Marks {
  /** A running checksum of the statements that have written. Pages are never hashed, because their unused bytes differ. */
  readonly digest: number;
  /** The time of the last command that succeeded. */
  readonly timeMs: number;
}

interface ImageHead extends Marks {
  readonly format: number;
  readonly count: number;
}

export class Pages implements PageStore {
  readonly pageBytes = pageBytes;
  marks: Marks = { digest: 0, timeMs: 0 };
  readonly #pages: Buffer[] = [];
  /** The pages that no image refers to, which may be changed in place. */
  readonly #unshared = new Set<number>();

  /** @throws CodedError as `readImage` */
  static async restore(image: AsyncIterable<Uint8Array>): Promise<Pages> {
    const pages = new Pages();
    pages.marks = await readImage(image, (chunk) => {
      for (let at = 0; at < chunk.length; at += pageBytes)
        pages.write(pages.count, chunk.subarray(at, at + pageBytes));
    });
    return pages;
  }

  get count(): number {
    return this.#pages.length;
  }

  read(number: number): Uint8Array {
    return this.#pages[number] as Buffer;
  }

  write(number: number, bytes: Uint8Array): void {
    while (this.count < number) this.#pages.push(Buffer.alloc(pageBytes));
    if (!this.#unshared.has(number)) {
      this.#pages[number] = Buffer.allocUnsafeSlow(pageBytes);
      this.#unshared.add(number);
    }
    this.read(number).set(bytes);
  }

  /** The state as of this call, whatever is written while it is read. */
  image(): AsyncIterable<Uint8Array> {
    this.#unshared.clear();
    return imageOf({ format: imageFormat, count: this.count, ...this.marks }, [...this.#pages]);
  }
}

async function* imageOf(head: ImageHead, pages: readonly Buffer[]): AsyncGenerator<Uint8Array> {
  const encoded = Buffer.from(`....${JSON.stringify(head)}`);
  encoded.writeUInt32LE(encoded.length - 4);
  yield new Uint8Array(encoded);
  for (let first = 0; first < pages.length; first += chunkPages) {
    const chunk = Buffer.concat(pages.slice(first, first + chunkPages));
    for (let at = 0, number = first; at < chunk.length; at += pageBytes, number++)
      chunk.writeUInt32LE(crc32(chunk.subarray(at, at + checksumAt), number), at + checksumAt);
    yield chunk;
  }
}

/**
 * @param take gets whole pages, in order. Together they are an ordinary SQLite file.
 * @throws CodedError ERR_FOREIGN_DATA, ERR_FRAME_INVALID
 */
export async function readImage(
  image: AsyncIterable<Uint8Array>,
  take: (pages: Uint8Array) => unknown,
): Promise<Marks> {
  const reader = new SnapshotChunks(image);
  const { count, digest, timeMs } = await readHead(reader);
  for (let first = 0; first < count; first += chunkPages)
    await take(await reader.take(Math.min(chunkPages, count - first) * pageBytes));
  // A source verifies its checksum only when it is read to its end.
  await reader.all();
  return { digest, timeMs };
}

async function readHead(reader: SnapshotChunks): Promise<ImageHead> {
  const bytes = Buffer.from(await reader.take(4)).readUInt32LE();
  const text = bytes > pageBytes ? '' : Buffer.from(await reader.take(bytes)).toString();
  if (text.startsWith(`{"format":${imageFormat},`)) return JSON.parse(text);
  throw new CodedError(
    'ERR_FOREIGN_DATA',
    'the snapshot holds no SQL database that this release can read',
    {},
  );
}
