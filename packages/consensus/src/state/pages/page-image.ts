/** A whole database as of one moment, for peers, backups and side threads. It is read from the live file while merges continue. */
import { CodedError } from '@quorate/core';
import type { SnapshotReader } from '@quorate/storage/internal';
import { readChunk, readPage } from './page-file.ts';
import type { PageFile } from './page-folder.ts';
import { isIntact, pageBytes, pagesIn, sealed, stampAt } from './page-format.ts';
import type { PageCopy } from './page-space.ts';
import type { FindFreePages } from './page-store.ts';

export interface PageImageParts extends Pick<PageCopy, 'protectsData'> {
  /** What precedes the pages. */
  readonly head: Buffer;
  readonly count: number;
  /** The pages that the file lacked at that moment. */
  readonly held: Map<number, Buffer>;
  readonly base: PageFile | undefined;
  /** `read` returns these pages blank. */
  readonly findFree: FindFreePages | undefined;
  /** Reads a page of the file, and stops the replica if that fails. */
  stored(number: number): Buffer;
  closed(): void;
}

export class PageImage implements SnapshotReader, PageCopy {
  readonly sizeBytes: number;
  readonly protectsData: boolean;
  readonly #parts: PageImageParts;
  /** The pages that merges have overwritten since, by their place in the scratch file. */
  readonly #slots = new Map<number, number>();
  #scratch: PageFile | undefined;
  /** Why it cannot be read any more. */
  #ended: unknown;
  #notInFile: Uint8Array | undefined;
  #free: ReadonlyMap<number, number> | undefined;

  constructor(parts: PageImageParts) {
    this.#parts = parts;
    this.protectsData = parts.protectsData;
    this.sizeBytes = parts.head.length + parts.count * pageBytes;
  }

  async read(offset: number, bytesMax: number): Promise<Uint8Array> {
    const { head, base } = this.#parts;
    const from = Math.max(0, offset - head.length);
    const to = Math.max(from, Math.min(offset + bytesMax, this.sizeBytes) - head.length);
    const first = Math.floor(from / pageBytes);
    const count = Math.ceil(to / pageBytes) - first;
    // After an error each page is read alone, which finds the one that is to blame.
    const chunk = await readChunk(base, first, count).catch(() => Buffer.alloc(count * pageBytes));
    if (this.#ended !== undefined) throw this.#ended;
    // A page that was overwritten during the read has its slot by now.
    for (const [number, page] of pagesIn(chunk, first)) this.#correct(page, number);
    if (count > 0) this.#blankFree(chunk, first);
    const body = new Uint8Array(chunk.buffer, from % pageBytes, to - from);
    return offset >= head.length
      ? body
      : new Uint8Array(Buffer.concat([head.subarray(offset, offset + bytesMax), body]));
  }

  /** For one thread that reads the file itself. It has to get each page whose shared flag is set from `pagesNow`. */
  share(): { file: PageFile | undefined; notInFile: Uint8Array } {
    const { count, held, base } = this.#parts;
    if (this.#ended !== undefined) throw this.#ended;
    this.#notInFile = new Uint8Array(new SharedArrayBuffer(count));
    for (const pages of [held, this.#slots]) for (const number of pages.keys()) this.#notInFile[number] = 1;
    // A scratch file has no path that a thread could open, and only this thread has its checksums.
    return { file: base?.folder.isScratch === true ? undefined : base, notInFile: this.#notInFile };
  }

  /** Blocks the thread. */
  pagesNow(first: number, count: number): Uint8Array {
    if (this.#ended !== undefined) throw this.#ended;
    const { held, stored } = this.#parts;
    const chunk = Buffer.allocUnsafeSlow(count * pageBytes);
    for (const [number, page] of pagesIn(chunk, first)) {
      if (this.#slots.has(number)) this.#correct(page, number);
      else page.set(held.get(number) ?? stored(number));
    }
    return chunk;
  }

  /** Copies pages that are about to be overwritten. If that fails or the disk lacks room, the image ends and the merge continues. */
  async preserve(numbers: readonly number[]): Promise<void> {
    const { count, held, base, stored } = this.#parts;
    const needed = numbers.filter(
      (number) => number < count && !held.has(number) && !this.#slots.has(number),
    );
    if (base === undefined || needed.length === 0) return;
    try {
      await base.folder.space.makeRoom(this, needed.length * pageBytes);
      if (this.#ended !== undefined) return;
      const old = Buffer.allocUnsafeSlow(needed.length * pageBytes);
      for (const [at, number] of needed.entries()) old.set(stored(number), at * pageBytes);
      this.#scratch ??= await base.folder.create();
      await this.#scratch.file.write([old], this.#slots.size * pageBytes);
      for (const number of needed) this.#slots.set(number, this.#slots.size);
      if (this.#notInFile) for (const number of needed) Atomics.store(this.#notInFile, number, 1);
    } catch (error) {
      // A spill can wait, whereas a snapshot that never completes would let the log in the store grow.
      if (base.folder.isScratch && this.#ended === undefined) throw error;
      this.#ended ??= error;
    }
    if (this.#ended !== undefined) await this.close();
  }

  end(error: CodedError): Promise<void> {
    this.#ended ??= error;
    return this.close();
  }

  async close(): Promise<void> {
    this.#ended ??= new CodedError(
      'ERR_DISK_FAILED',
      'the copy of the database was released before it was read',
      {},
    );
    this.#notInFile?.fill(1);
    this.#parts.closed();
    this.#parts.base?.folder.space.forget(this);
    this.#parts.held.clear();
    await this.#scratch?.folder.release(this.#scratch);
  }

  #blankFree(chunk: Buffer, first: number): void {
    this.#free ??= this.#parts.findFree?.((number) => Buffer.from(this.pagesNow(number, 1)));
    if (this.#free === undefined) return;
    for (const [number, page] of pagesIn(chunk, first)) {
      const neededBytes = this.#free.get(number);
      if (neededBytes !== undefined) sealed(page.fill(0, neededBytes), number);
    }
  }

  #correct(page: Buffer, number: number): void {
    const [held, slot] = [this.#parts.held.get(number), this.#slots.get(number)];
    if (held !== undefined) page.set(sealed(held, number));
    else if (slot !== undefined) readPage(this.#scratch as PageFile, page, number, slot);
    else if (!isIntact(page, number)) page.set(this.#parts.stored(number));
    page.writeUInt32LE(0, stampAt);
  }
}
