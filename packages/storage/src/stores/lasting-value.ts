/** A small JSON value in shared memory, which outlives the thread that writes it. Only one thread uses it at a time. */
import { invariant } from '@quorate/core';

const headBytes = Int32Array.BYTES_PER_ELEMENT;

export function lastingMemory(slotBytes = 1_024): SharedArrayBuffer {
  return new SharedArrayBuffer(headBytes + 2 * slotBytes);
}

export class LastingValue<Value> {
  /** Twice the length of the value, plus the number of its slot. */
  readonly #head: Int32Array;
  readonly #slots: Buffer;
  #value: Value | undefined;

  constructor(memory = lastingMemory()) {
    this.#head = new Int32Array(memory, 0, 1);
    this.#slots = Buffer.from(memory, headBytes);
    const head = Atomics.load(this.#head, 0);
    const start = (head % 2) * (this.#slots.length / 2);
    if (head > 0) this.#value = JSON.parse(this.#slots.toString('utf8', start, start + (head >> 1)));
  }

  get(): Value | undefined {
    return this.#value;
  }

  /** The thread can end at any point, so the former value stays intact until the new one is complete. */
  set(value: Value): void {
    const slotBytes = this.#slots.length / 2;
    const slot = 1 - (Atomics.load(this.#head, 0) % 2);
    const length = this.#slots.write(JSON.stringify(value), slot * slotBytes, slotBytes);
    invariant(length < slotBytes, 'a lasting value fits its slot');
    Atomics.store(this.#head, 0, 2 * length + slot);
    this.#value = value;
  }
}
