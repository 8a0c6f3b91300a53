/** Sends writes from one piece of shared memory to the disk thread together, because a message costs more than a small write. */
import type { DiskRequest } from './disk-thread-message.ts';

interface Gathered {
  readonly descriptor: number;
  readonly memory: ArrayBufferLike;
  readonly ranges: number[];
  readonly written: Promise<readonly number[]>;
  readonly sent: (reply: Promise<readonly number[]>) => void;
}

export class GatheredWrites {
  readonly #post: (...request: DiskRequest) => Promise<never>;
  #gathered: Gathered | undefined;

  constructor(post: (...request: DiskRequest) => Promise<never>) {
    this.#post = post;
  }

  /** Resolves with the bytes written. If one write fails, so do all that were sent with it. */
  add(descriptor: number, bytes: Uint8Array, position: number): Promise<number> {
    if (this.#gathered?.descriptor !== descriptor || this.#gathered.memory !== bytes.buffer) {
      this.flush();
      let sent!: Gathered['sent'];
      const written = new Promise<readonly number[]>((resolve) => {
        sent = resolve;
      });
      this.#gathered = { descriptor, memory: bytes.buffer, ranges: [], written, sent };
      void Promise.resolve().then(() => this.flush());
    }
    const at = this.#gathered.ranges.push(bytes.byteOffset, bytes.byteLength, position) / 3 - 1;
    return this.#gathered.written.then((counts) => counts[at] as number);
  }

  /** Must precede any other call, which would otherwise overtake the writes. */
  flush(): void {
    const gathered = this.#gathered;
    this.#gathered = undefined;
    gathered?.sent(this.#post('writeRanges', gathered.descriptor, gathered.memory, gathered.ranges));
  }
}
