/** The scratch directory of a simulated machine. Its files have no names, and end with their thread. */
import { CodedError, type Random } from '@quorate/core';
import type { NamelessFile } from '@quorate/storage/internal';

/** What a file needs of the thread that opens it. */
interface Opener {
  readonly atEnd: (() => void)[];
  takeTime(msMax: number): Promise<void>;
}

/** By position. A write replaces whole blocks, as those of the product do. */
type Blocks = Map<number, Uint8Array>;

const blockBytes = 4_096;
const callMsMax = 0.5;

export class SimulatedScratch {
  /** `full` rejects new files and blocks. `forgetful` drops writes without an error. `unreadable` fails each read. */
  fault: 'full' | 'forgetful' | 'unreadable' | undefined;
  readonly counts = { files: 0, writes: 0, reads: 0, refusals: 0 };
  readonly #files = new Set<Blocks>();

  get openFiles(): number {
    return this.#files.size;
  }

  /** Changes a bit in about this share of the blocks. */
  damage(random: Random, share = 1): void {
    for (const blocks of this.#files)
      for (const block of blocks.values()) {
        const at = random.below(block.length);
        if (random.chance(share)) block[at] = (block[at] as number) ^ 1;
      }
  }

  async open(thread: Opener): Promise<NamelessFile> {
    await thread.takeTime(callMsMax);
    this.#requireRoom();
    const blocks: Blocks = new Map();
    this.counts.files += 1;
    this.#files.add(blocks);
    thread.atEnd.push(() => this.#files.delete(blocks));
    const requireOpen = (): void => {
      if (!this.#files.has(blocks)) throw new CodedError('ERR_DISK_FAILED', 'the file was closed', {});
    };
    const readNow = (into: Uint8Array, position: number): number => {
      requireOpen();
      this.counts.reads += 1;
      if (this.fault === 'unreadable') throw new CodedError('ERR_DISK_FAILED', 'read: EIO', {});
      into.fill(0);
      for (let at = 0; at < into.length; at += blockBytes)
        into.set(blocks.get(position + at)?.subarray(0, into.length - at) ?? [], at);
      return into.length;
    };
    return {
      readNow,
      read: (into, position) => thread.takeTime(callMsMax).then(() => readNow(into, position)),
      write: async (buffers, position) => {
        await thread.takeTime(callMsMax);
        requireOpen();
        this.counts.writes += 1;
        const bytes = Buffer.concat(buffers);
        for (let at = 0; at < bytes.length && this.fault !== 'forgetful'; at += blockBytes) {
          if (!blocks.has(position + at)) this.#requireRoom();
          blocks.set(position + at, bytes.subarray(at, at + blockBytes));
        }
      },
      close: async () => void this.#files.delete(blocks),
    };
  }

  #requireRoom(): void {
    if (this.fault !== 'full') return;
    this.counts.refusals += 1;
    throw new CodedError('ERR_DISK_FULL', 'the scratch disk is full', {});
  }
}
