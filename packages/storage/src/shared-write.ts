/**
 * One durable write in memory that a node's thread shares with its disk thread. Most commits are small, and copying
 * one here costs less than a message that names its buffer.
 */

const bytesMax = 128 * 1024;
/** The places of the numbers that precede the bytes. A length of 0 says that there is no write. */
const [descriptorAt, positionAt, lengthAt] = [0, 1, 2];
const headBytes = 3 * Float64Array.BYTES_PER_ELEMENT;

/** The threads take turns: one puts a write while the other has no call to answer. */
export class SharedWrite {
  readonly memory: SharedArrayBuffer;
  readonly bytes: Uint8Array;
  readonly #head: Float64Array;

  constructor(memory = new SharedArrayBuffer(headBytes + bytesMax)) {
    this.memory = memory;
    this.bytes = new Uint8Array(memory, headBytes);
    this.#head = new Float64Array(memory, 0, 3);
  }

  /** @returns false if the write is not of the kind that fits */
  put(descriptor: number, buffers: readonly Uint8Array[], position: number): boolean {
    const bytes = buffers[0];
    if (bytes === undefined || buffers.length > 1 || bytes.length === 0 || bytes.length > bytesMax)
      return false;
    this.bytes.set(bytes);
    this.#head[descriptorAt] = descriptor;
    this.#head[positionAt] = position;
    this.#head[lengthAt] = bytes.length;
    return true;
  }

  get descriptor(): number {
    return this.#head[descriptorAt] as number;
  }

  get position(): number {
    return this.#head[positionAt] as number;
  }

  /** The length of the write that was put, once; otherwise 0. */
  takeLength(): number {
    const length = this.#head[lengthAt] as number;
    this.#head[lengthAt] = 0;
    return length;
  }
}
