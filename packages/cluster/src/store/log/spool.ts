/** Holds the chunks of a snapshot until all of them are verified: in a scratch file, as far as the node's memory is short. */

import type { PageScratch } from '@quorate/consensus/state/paged';
import type { PageFile } from '@quorate/consensus/state/pages/page-folder';
import { invariant } from '@quorate/core';
import { chunkBytes } from '../format/values.ts';

/** The scratch files of one group. */
export interface Scratch extends PageScratch {
  /** Adds to the bytes that spools hold in memory. */
  countSpooled(bytes: number): void;
  /** Calls `write` if so many bytes should leave the memory. It never rejects. */
  spool(bytes: number, write: (create: () => Promise<PageFile>) => Promise<void>): Promise<void>;
  close(): void;
}

type Held = Uint8Array | { readonly at: number; readonly length: number };

export class Spool {
  readonly #scratch: Scratch | undefined;
  readonly #chunks: Held[] = [];
  #file: PageFile | undefined;

  constructor(scratch?: Scratch) {
    this.#scratch = scratch;
  }

  add(chunk: Uint8Array): Promise<void> | undefined {
    const number = this.#chunks.push(chunk) - 1;
    const { length } = chunk;
    this.#scratch?.countSpooled(length);
    // A longer chunk is damaged, which the hash will show.
    if (length > chunkBytes) return undefined;
    return this.#scratch?.spool(length, async (create) => {
      const at = number * chunkBytes;
      this.#file ??= await create();
      await this.#file.file.write([chunk], at);
      this.#chunks[number] = { at, length };
      this.#scratch?.countSpooled(-length);
    });
  }

  /** Each chunk is released as it is read. @throws CodedError ERR_DISK_FAILED if the file is damaged */
  async *drained(): AsyncGenerator<Uint8Array> {
    try {
      for (let held = this.#chunks.shift(); held !== undefined; held = this.#chunks.shift()) {
        const chunk = this.#take(held);
        // The reader need not ask for more than it expects.
        if (this.#chunks.length === 0) this.clear();
        yield chunk;
      }
    } finally {
      this.clear();
    }
  }

  clear(): void {
    for (const held of this.#chunks.splice(0)) if (held instanceof Uint8Array) this.#take(held);
    void this.#file?.folder.release(this.#file);
    this.#file = undefined;
  }

  #take(held: Held): Uint8Array {
    if (held instanceof Uint8Array) {
      this.#scratch?.countSpooled(-held.length);
      return held;
    }
    const [file, chunk] = [this.#file?.file, Buffer.allocUnsafeSlow(held.length)];
    invariant(file?.readNow !== undefined, 'a chunk that has left the memory is in the file');
    file.readNow(chunk, held.at);
    return chunk;
  }
}
