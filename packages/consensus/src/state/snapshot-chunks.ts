/** Reads a stream of chunks by length. */
import { CodedError } from '@quorate/core';

export class SnapshotChunks {
  readBytes = 0;
  readonly #iterator: AsyncIterator<Uint8Array>;
  #current: Uint8Array = new Uint8Array(0);

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#iterator = chunks[Symbol.asyncIterator]();
  }

  /** Allocates as the bytes come, and not `lengthBytes` at once: a damaged length may be huge. */
  async take(lengthBytes: number): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    for (let left = lengthBytes; left > 0; ) {
      if (this.#current.byteLength === 0 && !(await this.#next())) {
        throw new CodedError('ERR_FRAME_INVALID', 'snapshot: the data is truncated', {});
      }
      const part = this.#current.subarray(0, left);
      parts.push(part);
      left -= part.byteLength;
      this.#current = this.#current.subarray(part.byteLength);
    }
    return gathered(parts);
  }

  async *rest(): AsyncIterable<Uint8Array> {
    if (this.#current.byteLength > 0) yield this.#current;
    while (await this.#next()) yield this.#current;
  }

  async all(): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    for await (const part of this.rest()) parts.push(part);
    return gathered(parts);
  }

  async #next(): Promise<boolean> {
    const { done, value } = await this.#iterator.next();
    if (done === true) return false;
    this.#current = value;
    this.readBytes += value.byteLength;
    return true;
  }
}

/** In a buffer of their own. */
function gathered(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
