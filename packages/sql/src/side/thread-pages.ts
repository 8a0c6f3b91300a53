/** An image as a side thread sees it. The thread reads the replica's file, and asks the node for pages that are not there. */

import type { SideLink } from '@quorate/cluster/platform/side-task';
import { isIntact, pageBytes } from '@quorate/consensus/state/pages/page-format';
import { Pages } from '@quorate/consensus/state/pages/pages';
import { invariant } from '@quorate/core';
import { compiledModule } from '../engine/binary.ts';

export interface SharedImage {
  /** See `PageImage.share`. */
  readonly notInFile: Uint8Array;
  readonly sqlite: object;
}

export type PageRequest =
  | { readonly first: number; readonly count: number }
  | { readonly written: readonly (readonly [number, Uint8Array])[] };

const blockPages = 16;
const keptBlocksMax = 1_024;
const sentPages = 256;

export class ThreadPages extends Pages {
  readonly #link: SideLink<PageRequest>;
  readonly #notInFile: Uint8Array;
  readonly #page = Buffer.alloc(pageBytes);
  /** What the node has sent, by the first page. */
  readonly #blocks = new Map<number, Uint8Array>();
  readonly #unsent: [number, Uint8Array][] = [];
  readonly #written = new Set<number>();

  constructor({ notInFile, sqlite }: SharedImage, link: SideLink<PageRequest>) {
    super(() => undefined);
    compiledModule(sqlite);
    this.#link = link;
    this.#notInFile = notInFile;
    this.count = notInFile.length;
  }

  override read(number: number): Uint8Array {
    invariant(!this.#written.has(number), 'a call reads no page after it has committed it');
    const [page, flags] = [this.#page, this.#notInFile];
    const isRead = flags[number] === 0 && this.#link.read(page, number * pageBytes) === pageBytes;
    // A merge sets the flag before it overwrites the page, so only a check after the read is conclusive.
    if (isRead && Atomics.load(flags, number) === 0 && isIntact(page, number)) return page;
    const at = number % blockPages;
    return this.#blockFrom(number - at).subarray(at * pageBytes, (at + 1) * pageBytes);
  }

  override write(number: number, bytes: Uint8Array): void {
    this.count = Math.max(this.count, number + 1);
    this.#written.add(number);
    if (this.#unsent.push([number, new Uint8Array(bytes)]) === sentPages) this.flush();
  }

  flush(): void {
    this.#link.ask({ written: this.#unsent.splice(0) });
  }

  #blockFrom(first: number): Uint8Array {
    const blocks = this.#blocks;
    if (!blocks.has(first)) {
      if (blocks.size === keptBlocksMax) blocks.delete(blocks.keys().next().value as number);
      const count = Math.min(blockPages, this.#notInFile.length - first);
      blocks.set(first, this.#link.ask({ first, count }) as Uint8Array);
    }
    return blocks.get(first) as Uint8Array;
  }
}
