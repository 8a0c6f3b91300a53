// @module-tag slow
/**
 * Compares `Pages` with an array. Images stay open across writes, spills and merges. The seed also decides when each
 * call of the disk completes or fails, so anything can happen in the middle of a merge, including a power failure.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Random, seededRandom } from '@quorate/core';
import { MemoryFileSystem } from '@quorate/storage/internal';
import { expect, test } from 'vitest';
import { NodeCache } from '../../consensus/src/state/pages/node-cache.ts';
import { PageFolder } from '../../consensus/src/state/pages/page-folder.ts';
import { isIntact, pageBytes, pagesIn } from '../../consensus/src/state/pages/page-format.ts';
import type { PageImage } from '../../consensus/src/state/pages/page-image.ts';
import { Pages } from '../../consensus/src/state/pages/pages.ts';

/** A page is filled with the number of the write that produced it, or with 0 if it was skipped. */
type Content = readonly number[];
type Saved = { readonly bytes: Uint8Array; readonly content: Content };

/** The checksum and the stamp follow. */
const contentBytes = pageBytes - 8;
const diskError = new Error('the disk has failed');

function fill(page: Buffer, value: number): Buffer {
  return page.fill(new Uint8Array(Uint32Array.of(value).buffer));
}

/** NaN for a page that mixes several writes. */
function valueIn(bytes: Uint8Array): number {
  const page = Buffer.from(bytes.buffer, bytes.byteOffset, contentBytes);
  return page.subarray(4).equals(page.subarray(0, -4)) ? page.readUInt32LE() : Number.NaN;
}

async function* chunksOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield Buffer.from(bytes);
}

class Model {
  readonly #random: Random;
  readonly #pagesMax: number;
  readonly #diskCalls: { readonly path: string; resolve(): void; reject(error: Error): void }[] = [];
  readonly #disk = new MemoryFileSystem({
    settle: ({ path }) => new Promise((resolve, reject) => this.#diskCalls.push({ path, resolve, reject })),
  });
  readonly #cache = new NodeCache(4 * pageBytes);
  readonly #images = new Map<PageImage, Content>();
  readonly #faults: unknown[] = [];
  #folder = new PageFolder(this.#disk.mount(), '/a', 0);
  #pages = this.#blankPages();
  #content: number[] = [];
  #writes = 0;
  /** The newest snapshot that the log names. */
  #named: Saved | undefined;
  #maySpill = true;
  /** The spill or merge in progress. */
  #writingOut: Promise<void> | undefined;

  constructor(seed: number) {
    this.#random = seededRandom(seed);
    // A merge of more than 256 pages has several pieces.
    this.#pagesMax = seed % 10 === 0 ? 300 : 12;
    this.#write(0);
  }

  async run(steps: number): Promise<void> {
    const random = this.#random;
    for (let step = 0; step < steps; step++) {
      if (random.chance(0.3)) this.#write(random.below(this.#pagesMax));
      if (random.chance(0.3)) this.#checkPage(random.below(this.#content.length));
      if (random.chance(0.04)) this.#images.set(this.#pages.image(), [...this.#content]);
      for (const image of this.#images.keys()) if (random.chance(0.04)) await this.#useImage(image);
      if (this.#writingOut === undefined && random.chance(0.2)) this.#beginToWriteOut();
      if (this.#named !== undefined && random.chance(0.02)) await this.#losePower();
      await this.#answerDisk();
    }
    await this.#complete(this.#writingOut);
    for (const image of this.#images.keys()) await this.#readImage(image);
    await this.#close();
    expect(this.#faults).toEqual([]);
  }

  /** Like a tree, the user of these pages keeps a change back until they are frozen. */
  #blankPages(): Pages {
    const pages = new Pages(
      (error) => this.#faults.push(error),
      () => this.#cache,
    );
    pages.beforeFreeze = () => {
      pages.marks = { digest: Math.max(...this.#content), timeMs: 0 };
    };
    return pages;
  }

  #write(number: number): void {
    const value = ++this.#writes;
    while (this.#content.length <= number) this.#content.push(0);
    if (this.#random.chance(0.5)) this.#pages.write(number, fill(Buffer.alloc(pageBytes), value));
    else {
      const page = this.#pages.edit(number);
      expect(valueIn(page)).toBe(this.#content[number]);
      fill(page, value);
    }
    this.#content[number] = value;
  }

  #checkPage(number: number): void {
    const value = this.#content[number];
    expect([valueIn(this.#pages.view(number)), valueIn(this.#pages.read(number))]).toEqual([value, value]);
  }

  async #readImage(image: PageImage): Promise<Saved> {
    const content = this.#images.get(image) as Content;
    const bytes = await this.#complete(image.read(0, image.sizeBytes));
    const read = pagesIn(Buffer.from(bytes.subarray(-content.length * pageBytes)), 0);
    expect(Array.from(read, ([number, page]) => isIntact(page, number) && valueIn(page))).toEqual(content);
    const readNow = pagesIn(Buffer.from(image.pagesNow(0, content.length)), 0);
    expect(Array.from(readNow, ([, page]) => valueIn(page))).toEqual(content);
    return { bytes, content };
  }

  async #useImage(image: PageImage): Promise<void> {
    const saved = await this.#readImage(image);
    if (this.#random.chance(0.3)) return;
    this.#images.delete(image);
    await this.#complete(image.close());
    if (this.#random.chance(0.8)) return;
    // The image arrives as a peer's snapshot would, and replaces the pages.
    await this.#complete(this.#writingOut);
    await this.#close();
    const folder = this.#random.chance(0.5) ? this.#folder : undefined;
    await this.#restore(saved, folder);
    // A snapshot may refer to the new file at once, so all its pages have to be durable.
    const syncedPages = this.#temporaryFiles().map((path) => this.#disk.syncedImage(path).length / pageBytes);
    expect(syncedPages).toEqual(folder === undefined ? [] : [saved.content.length]);
    this.#maySpill = true;
  }

  async #close(): Promise<void> {
    await this.#complete(this.#pages.close());
    await this.#complete(this.#folder.removeAbandoned());
    expect(this.#temporaryFiles()).toEqual([]);
  }

  #temporaryFiles(): string[] {
    return this.#disk.paths().filter((path) => path.endsWith('.tmp'));
  }

  #beginToWriteOut(): void {
    this.#maySpill &&= this.#random.chance(0.6);
    const [pages, writes] = [this.#pages, this.#writes];
    this.#writingOut = (this.#maySpill ? pages.spill(this.#folder) : this.#save())
      .then(() => {
        if (this.#writes === writes) expect(pages.unmergedBytes).toBe(0);
      })
      .catch((error) => void (error === diskError || this.#faults.push(error)))
      .finally(() => {
        this.#writingOut = undefined;
      });
  }

  async #save(): Promise<void> {
    const changes = this.#pages.changes(this.#folder, this.#writes);
    const content = [...this.#content];
    const chunks: Buffer[] = [];
    for await (const chunk of changes.chunks) chunks.push(Buffer.from(chunk));
    this.#named = { bytes: Buffer.concat(chunks), content };
    await changes.merge(() => undefined);
  }

  /** Calls in flight never return, as in a process that has died. */
  async #losePower(): Promise<void> {
    await nextTurn();
    this.#disk.crash(this.#random);
    this.#diskCalls.length = 0;
    this.#writingOut = undefined;
    this.#maySpill = false;
    this.#folder = new PageFolder(this.#disk.mount(), '/a', 0);
    await this.#restore(this.#named as Saved, this.#folder);
  }

  async #restore({ bytes, content }: Saved, folder: PageFolder | undefined): Promise<void> {
    this.#images.clear();
    this.#pages = this.#blankPages();
    this.#content = [...content];
    await this.#complete(this.#pages.restore(chunksOf(bytes), folder));
    expect(Array.from({ length: this.#pages.count }, (_, at) => valueIn(this.#pages.read(at)))).toEqual(
      content,
    );
    expect(this.#pages.marks.digest).toBe(Math.max(...content));
  }

  /** Only the main file fails, because an image may end if its own does. */
  async #answerDisk(mayFail = true): Promise<void> {
    const [call] = this.#diskCalls.splice(this.#random.below(this.#diskCalls.length || 1), 1);
    if (mayFail && call?.path.endsWith('.db') && this.#random.chance(0.03)) call.reject(diskError);
    else call?.resolve();
    await nextTurn();
  }

  /** Lets the disk run until `work` has settled. A merge continues meanwhile. */
  async #complete<Result>(work: Promise<Result> | Result): Promise<Result> {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => (isSettled = true));
    while (!isSettled) await this.#answerDisk(false);
    return work;
  }
}

test.each(Array.from({ length: 60 }, (_, at) => at + 1))(
  'pages, their images and their snapshots have the content of their moment (seed %i)',
  (seed) => new Model(seed).run(400),
);
