/**
 * The pages of one database or tree: a file, and in memory the pages that have changed since. On a store the file is a
 * scratch file, or there is none and all pages stay in memory.
 *
 * The replica's own snapshot holds only the changed pages. They are merged into the file after the log has named that
 * snapshot, so the file and the newest named snapshot always give the state, however a write was torn.
 */
import { crc32 } from 'node:zlib';
import { invariant } from '@quorate/core';
import { copyToShared, freeIfLarge } from '@quorate/core/internal';
import type { PageChanges, PageScratch, StoredPages } from '../paged.ts';
import { SnapshotChunks } from '../snapshot-chunks.ts';
import { CacheShare, NodeCache } from './node-cache.ts';
import { isMerged, readChunk, readPage, writePages, writeStamp } from './page-file.ts';
import type { PageFile, PageFolder } from './page-folder.ts';
import {
  type ChangesHead,
  chunkPages,
  damaged,
  encodeHead,
  encodeNumbers,
  type ImageHead,
  isIntact,
  type Marks,
  pageBytes,
  pagesIn,
  readHead,
  readNumbers,
  readPages,
  type SavedMarks,
  sealed,
  stampAt,
  type Ticket,
} from './page-format.ts';
import { PageImage } from './page-image.ts';
import type { pageBytes as enginePageBytes, FindFreePages, PageBudget, PageStore } from './page-store.ts';

/** The log shares the disk thread, and waits for at most so many pages and their sync. */
const piecePages = 256;
/** Merged pages are used again by all databases of the thread, because the garbage collector frees buffers late. */
const sparePages: Buffer[] = [];
const sparePagesMax = 8_192;
/** The same holds for the memory that merges share with the disk thread. */
const sparePieces: Buffer[] = [];
/** Where SQLite's header has the number of pages on the freelist, and so has a tree. */
const freePagesAt = 36;
const lastRead = Buffer.alloc(pageBytes);
const blankPage = Buffer.alloc(pageBytes);

export class Pages implements PageStore, StoredPages {
  readonly pageBytes: typeof enginePageBytes = pageBytes;
  count = 0;
  marks: Marks = { digest: 0, timeMs: 0 };
  tickets: readonly Ticket[] = [];
  /** Of the entry that is being applied. */
  budget: PageBudget | undefined;
  /** These are changed in place. */
  readonly #live = new Map<number, Buffer>();
  /** Snapshots and images read these, so they never change. */
  readonly #frozen = new Map<number, Buffer>();
  readonly #images = new Set<PageImage>();
  /** Stops the replica. */
  readonly fail: (error: unknown) => void;
  #base: PageFile | undefined;
  #isBaseDurable = false;
  /** The stamps that the file may have after a crash. */
  #stamps: readonly number[] = [0];
  /** An image that was taken without a file is not tracked, and may refer to any page that was frozen then. */
  #mayReusePages = true;
  hasSecondCopy = false;
  isClosed = false;
  /** Lets the user of the pages write what it has kept back. */
  beforeFreeze: (() => void) | undefined;
  /** Set by a user that leaves deleted data in its free pages, which must not reach a backup. */
  findFree: FindFreePages | undefined;
  /** Lets the user of the pages free its caches, when they are closed or their replica has stopped. */
  onRelease: (() => void) | undefined;
  readonly #cacheOf: () => NodeCache | undefined;
  #cached: CacheShare | undefined;

  /**
   * @param failed is told when the file cannot be read for `view`, an image or a scan
   * @param cacheOf gives the cache of the node, once the state has a node
   */
  constructor(failed: (error: unknown) => void, cacheOf: () => NodeCache | undefined = () => undefined) {
    this.fail = failed;
    this.#cacheOf = cacheOf;
  }

  get cached(): CacheShare {
    const cache = this.#cacheOf() ?? this.#cached?.cache ?? new NodeCache();
    if (this.#cached?.cache === cache) return this.#cached;
    this.#cached?.leave();
    this.#cached = new CacheShare(cache);
    return this.#cached;
  }

  /** For blank pages. @throws CodedError ERR_FOREIGN_DATA, ERR_FRAME_INVALID, ERR_LOG_CORRUPT, and errors of the disk */
  async restore(
    saved: AsyncIterable<Uint8Array>,
    folder: PageFolder | undefined,
    scratch?: PageScratch,
  ): Promise<void> {
    const reader = new SnapshotChunks(saved);
    const head = await readHead(reader);
    this.count = head.count;
    this.marks = { digest: head.digest, timeMs: head.timeMs, level: head.level, failedWake: head.failedWake };
    this.tickets = head.tickets ?? [];
    try {
      await (head.format === 1
        ? this.#unpack(reader, head, folder, scratch)
        : this.#reopen(reader, head, folder));
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  get #savedMarks(): SavedMarks {
    return this.tickets.length === 0 ? this.marks : { ...this.marks, tickets: this.tickets };
  }

  get unmergedBytes(): number {
    return (this.#live.size + this.#frozen.size) * pageBytes;
  }

  get freeBytes(): number {
    if (this.count === 0) return 0;
    const first = this.#live.get(0) ?? this.#frozen.get(0) ?? this.#stored(0);
    return first.readUInt32BE(freePagesAt) * pageBytes;
  }

  read(number: number): Uint8Array {
    return (
      this.#live.get(number) ?? this.#frozen.get(number) ?? readPage(this.#base as PageFile, lastRead, number)
    );
  }

  write(number: number, bytes: Uint8Array): void {
    const page = this.#live.get(number) ?? sparePages.pop() ?? Buffer.allocUnsafeSlow(pageBytes);
    page.set(bytes);
    this.adopt(number, page);
  }

  /** Like `read`, with a cache. A page that cannot be read stops the replica. */
  view(number: number): Buffer {
    return (
      this.#cached?.find(number) ??
      this.#live.get(number) ??
      this.#frozen.get(number) ??
      this.cached.load(number, (into) => this.#stored(number, into))
    );
  }

  /** The result may be changed in place until the next snapshot or image. */
  edit(number: number): Buffer {
    const live = this.#live.get(number);
    if (live !== undefined) return live;
    this.write(number, number < this.count ? this.view(number) : blankPage);
    return this.#live.get(number) as Buffer;
  }

  /** Like `write`, without a copy. */
  adopt(number: number, page: Buffer): void {
    this.#cached?.forget(number);
    this.budget?.written(number);
    // SQLite skips pages that it has freed again, but every page needs a checksum.
    while (this.count < number) this.#live.set(this.count++, Buffer.alloc(pageBytes));
    if (this.count === number) this.count++;
    this.#live.set(number, page);
  }

  changes(folder: PageFolder, index: number): PageChanges {
    this.beforeFreeze?.();
    const pages = this.#freeze();
    const numbers = [...Uint32Array.from(pages.keys()).sort()];
    const before = this.#stamps;
    const stamp = 2 * (crc32(`${index} ${this.marks.digest} ${before}`) >>> 1);
    const head = {
      format: 2,
      count: this.count,
      ...this.#savedMarks,
      changed: numbers.length,
      before,
      stamp,
    } as const;
    return {
      chunks: this.#chunks(folder, head, pages, numbers),
      merge: (pause) => this.#merge(pages, numbers, { stamp, index }, pause),
    };
  }

  /** @param prefix what precedes the pages in a snapshot; undefined for the image of a statement */
  image(prefix?: Uint8Array): PageImage {
    this.beforeFreeze?.();
    const { count } = this;
    const image: PageImage = new PageImage({
      head: Buffer.concat([
        prefix ?? new Uint8Array(0),
        encodeHead({ format: 1, count, ...this.#savedMarks }),
      ]),
      count,
      protectsData: prefix !== undefined,
      findFree: this.findFree,
      held: this.#freeze(),
      base: this.#base,
      stored: (number) => this.#stored(number),
      closed: () => this.#images.delete(image),
    });
    if (this.#base === undefined) this.#mayReusePages = false;
    else this.#images.add(image);
    return image;
  }

  /** No snapshot refers to the file yet, so it needs no stamps. */
  async spill(folder: PageFolder): Promise<void> {
    invariant(!this.#isBaseDurable, 'a file that a snapshot refers to changes only by merges');
    this.#base ??= await folder.create();
    if (this.isClosed) return folder.release(this.#base);
    const pages = this.#freeze();
    await this.#writeOut(this.#base, pages, [...Uint32Array.from(pages.keys()).sort()], 0, () => undefined);
    this.#mayReusePages ||= this.#frozen.size === 0;
  }

  async scan(first: number): Promise<number | undefined> {
    const count = Math.min(piecePages, this.count - first);
    if (this.#base === undefined || count <= 0) return undefined;
    const chunk = await readChunk(this.#base, first, count).catch(() => Buffer.alloc(count * pageBytes));
    for (const [number, page] of pagesIn(chunk, first)) {
      const isInMemory = this.#live.has(number) || this.#frozen.has(number);
      // A merge may have been writing the page, so only a second read decides.
      if (!isInMemory && !isIntact(page, number)) this.#stored(number);
    }
    freeIfLarge(chunk);
    return first + count;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.#cached?.leave();
    this.onRelease?.();
    await Promise.all([...this.#images].map((image) => image.close()));
    await this.#base?.folder.release(this.#base);
  }

  /** Makes what a merge has written durable. Only then may those pages leave the memory. */
  sync(): Promise<void> {
    return (this.#base as PageFile).file.datasync();
  }

  async #unpack(
    reader: SnapshotChunks,
    head: ImageHead,
    folder: PageFolder | undefined,
    scratch: PageScratch | undefined,
  ): Promise<void> {
    this.#base = await folder?.create();
    const file = this.#base?.file;
    const staged = takePiece();
    for await (const [first, chunk] of readPages(reader, head)) {
      for (const [number, page] of pagesIn(chunk, first)) {
        if (!isIntact(page, number)) throw damaged('the snapshot', `page ${number} is damaged`);
        if (file === undefined) this.write(number, page);
      }
      if (scratch !== undefined) await scratch.review(this);
      if (file === undefined) continue;
      if (first === 0) chunk.writeUInt32LE(0, stampAt);
      copyToShared(chunk, staged, 0);
      await file.write([staged.subarray(0, chunk.length)], first * pageBytes);
      if ((first + chunkPages) % (4 * piecePages) === 0) await file.datasync();
    }
    await file?.datasync();
    returnPiece(staged);
    this.hasSecondCopy = true;
  }

  async #reopen(reader: SnapshotChunks, head: ChangesHead, folder: PageFolder | undefined): Promise<void> {
    if (folder === undefined) throw damaged('the snapshot', 'it holds only the changes to a file');
    this.#base = await folder.open(head.file);
    this.#isBaseDurable = true;
    this.hasSecondCopy = await folder.hasOtherThan(this.#base);
    this.#stamps = [head.stamp, head.stamp + 1];
    if (await isMerged(this.#base, head)) return;
    this.#stamps = [...head.before, ...this.#stamps];
    for (const number of await readNumbers(reader, head)) this.write(number, await reader.take(pageBytes));
  }

  #freeze(): Map<number, Buffer> {
    for (const [number, page] of this.#live) this.#frozen.set(number, page);
    this.#live.clear();
    return new Map(this.#frozen);
  }

  #stored(number: number, into: Buffer = lastRead): Buffer {
    const base = this.#base as PageFile;
    try {
      return readPage(base, into, number);
    } catch (error) {
      if (base.folder.isOpen(base)) this.fail(error);
      throw error;
    }
  }

  async *#chunks(
    folder: PageFolder,
    head: Omit<ChangesHead, 'file'>,
    pages: ReadonlyMap<number, Buffer>,
    numbers: readonly number[],
  ): AsyncGenerator<Uint8Array> {
    this.#base ??= await folder.create();
    if (!this.#isBaseDurable) await folder.keep(this.#base);
    this.#isBaseDurable = true;
    yield encodeHead({ ...head, file: this.#base.number });
    yield encodeNumbers(numbers);
    for (const number of numbers) yield sealed(pages.get(number) as Buffer, number);
  }

  /** After a failure the remaining pages stay in memory, and the next snapshot holds them again. */
  async #merge(
    pages: ReadonlyMap<number, Buffer>,
    numbers: readonly number[],
    { stamp, index }: { readonly stamp: number; readonly index: number },
    pause: (bytes: number) => unknown,
  ): Promise<void> {
    const base = this.#base;
    invariant(base !== undefined, 'changes are saved before they are merged');
    this.hasSecondCopy = false;
    await base.folder.removeAllBut(base, index);
    // The stamp goes first and alone: from then on, no earlier snapshot accepts this file.
    await this.#stamp(base, stamp);
    await this.#writeOut(base, pages, numbers, stamp, pause);
    this.#mayReusePages ||= this.#frozen.size === 0;
    await this.#stamp(base, stamp + 1);
  }

  async #writeOut(
    base: PageFile,
    pages: ReadonlyMap<number, Buffer>,
    numbers: readonly number[],
    stamp: number,
    pause: (bytes: number) => unknown,
  ): Promise<void> {
    const staged = takePiece();
    for (let from = 0; from < numbers.length; from += piecePages) {
      const piece = numbers.slice(from, from + piecePages);
      for (const image of this.#images) await image.preserve(piece);
      for (const [at, number] of piece.entries()) {
        const page = pages.get(number) as Buffer;
        // The pages of a merge were sealed for their snapshot.
        copyToShared(this.#isBaseDurable ? page : sealed(page, number), staged, at * pageBytes);
      }
      if (piece[0] === 0) staged.writeUInt32LE(stamp, stampAt);
      await writePages(base, piece, staged);
      await this.sync();
      for (const number of piece) this.#free(number, pages.get(number) as Buffer);
      await pause(piece.length * pageBytes);
    }
    returnPiece(staged);
  }

  async #stamp(base: PageFile, stamp: number): Promise<void> {
    this.#stamps = [...this.#stamps, stamp];
    await writeStamp(base, stamp);
    this.#stamps = [stamp];
  }

  #free(number: number, page: Buffer): void {
    if (this.#frozen.get(number) === page) this.#frozen.delete(number);
    if (this.#mayReusePages && this.#images.size === 0 && sparePages.length < sparePagesMax)
      sparePages.push(page);
  }
}

function takePiece(): Buffer {
  return sparePieces.pop() ?? Buffer.from(new SharedArrayBuffer(piecePages * pageBytes));
}

function returnPiece(piece: Buffer): void {
  if (sparePieces.length < 16) sparePieces.push(piece);
}

/**
 * @param take gets whole pages, in order. Together they are an ordinary SQLite file.
 * @throws CodedError ERR_FOREIGN_DATA, ERR_FRAME_INVALID, ERR_LOG_CORRUPT
 */
export async function readImage(
  image: AsyncIterable<Uint8Array>,
  take: (pages: Uint8Array) => unknown,
): Promise<void> {
  const reader = new SnapshotChunks(image);
  const head = await readHead(reader);
  if (head.format !== 1) throw damaged('the snapshot', 'it holds only the changes to a file');
  for await (const [, chunk] of readPages(reader, head)) await take(chunk);
}
