/**
 * One durable write in memory that a node's thread shares with its disk thread. Most commits are small, and copying
 * one here costs less than a message that names its buffer.
 */
import type { DiskRequest } from './disk-thread-message.ts';

const bytesMax = 128 * 1024;
/** The places of the numbers that precede the bytes. A length of 0 says that there is no write. */
const [descriptorAt, positionAt, lengthAt] = [0, 1, 2];
const headBytes = 3 * Float64Array.BYTES_PER_ELEMENT;

/** The threads take turns: one puts a write while the other has no call to answer. */
export class SharedWrite {
  readonly memory: SharedArrayBuffer;
  readonly #bytes: Uint8Array;
  readonly #head: Float64Array;

  constructor(memory = new SharedArrayBuffer(headBytes + bytesMax)) {
    this.memory = memory;
    this.#bytes = new Uint8Array(memory, headBytes);
    this.#head = new Float64Array(memory, 0, 3);
  }

  /** @returns false if the write is not of the kind that fits */
  put(descriptor: number, buffers: readonly Uint8Array[], position: number): boolean {
    const bytes = buffers[0];
    if (bytes === undefined || buffers.length > 1 || bytes.length === 0 || bytes.length > bytesMax)
      return false;
    this.#bytes.set(bytes);
    this.#head[descriptorAt] = descriptor;
    this.#head[positionAt] = position;
    this.#head[lengthAt] = bytes.length;
    return true;
  }

  /** The call that was put, once. */
  take(): DiskRequest | undefined {
    const head = this.#head;
    const length = head[lengthAt];
    if (length === 0) return undefined;
    head[lengthAt] = 0;
    const buffers = [this.#bytes.subarray(0, length)];
    return ['writeDurably', head[descriptorAt] as number, buffers, head[positionAt] as number];
  }
}
