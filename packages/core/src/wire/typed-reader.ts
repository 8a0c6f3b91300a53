/**
 * Decodes values with extension types, under the limits that `scan.ts` applies to plain values. It allocates only for
 * bytes that are there, and never for what a length claims.
 */
import { extension } from './extensions.ts';
import type { ValueLimits } from './limits.ts';
import { invalid } from './scan.ts';

/** Byte arrays in the result are views of `bytes`. @throws CodedError `ERR_FRAME_INVALID` */
export function readTyped(bytes: Uint8Array, limits: ValueLimits): unknown {
  return new Reader(bytes, limits).whole();
}

/** V8 has no larger bigint, in bytes. */
const bigintBytesMax = 2 ** 27;

class Reader {
  readonly #bytes: Buffer;
  readonly #limits: ValueLimits;
  #at = 0;
  /** The end of the innermost Map or Set, or of all bytes. */
  #end: number;
  #elements = 0;

  constructor(bytes: Uint8Array, limits: ValueLimits) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#limits = limits;
    this.#end = bytes.byteLength;
  }

  whole(): unknown {
    const value = this.#value(0);
    if (this.#at < this.#end) throw invalid('bytes after the value', this.#at);
    return value;
  }

  #value(depth: number): unknown {
    const { elementsMax } = this.#limits;
    if (++this.#elements > elementsMax) throw invalid(`more than ${elementsMax} values`, this.#at);
    const head = this.#unsigned(1);
    if (head < 0x80) return head;
    if (head < 0x90) return this.#fields(head & 0x0f, depth + 1);
    if (head < 0xa0) return this.#array(head & 0x0f, depth + 1);
    if (head < 0xc0) return this.#text(head & 0x1f);
    return head >= 0xe0 ? head - 0x100 : this.#valueBehind(head, depth);
  }

  #valueBehind(head: number, depth: number): unknown {
    switch (head) {
      case 0xc0:
        return null;
      case 0xc2:
      case 0xc3:
        return head === 0xc3;
      case 0xc4:
      case 0xc5:
      case 0xc6: {
        const length = this.#unsigned(1 << (head - 0xc4));
        return new Uint8Array(this.#bytes.buffer, this.#bytes.byteOffset + this.#take(length), length);
      }
      case 0xc7:
      case 0xc8:
      case 0xc9:
        return this.#extension(this.#unsigned(1 << (head - 0xc7)), depth);
      case 0xca:
        return this.#bytes.readFloatBE(this.#take(4));
      case 0xcb:
        return this.#bytes.readDoubleBE(this.#take(8));
      case 0xcc:
      case 0xcd:
      case 0xce:
        return this.#unsigned(1 << (head - 0xcc));
      case 0xd0:
      case 0xd1:
      case 0xd2: {
        const size = 1 << (head - 0xd0);
        return this.#bytes.readIntBE(this.#take(size), size);
      }
      case 0xd4:
      case 0xd5:
      case 0xd6:
      case 0xd7:
      case 0xd8:
        return this.#extension(1 << (head - 0xd4), depth);
      case 0xd9:
      case 0xda:
      case 0xdb:
        return this.#text(this.#unsigned(1 << (head - 0xd9)));
      case 0xdc:
      case 0xdd:
        return this.#array(this.#unsigned(2 << (head - 0xdc)), depth + 1);
      case 0xde:
      case 0xdf:
        return this.#fields(this.#unsigned(2 << (head - 0xde)), depth + 1);
      default:
        throw invalid(`type 0x${head.toString(16)}`, this.#at - 1);
    }
  }

  #array(count: number, depth: number): unknown[] {
    if (count > 0) this.#requireDepth(depth);
    const items: unknown[] = [];
    for (let at = 0; at < count; at++) items.push(this.#value(depth));
    return items;
  }

  #fields(count: number, depth: number): object {
    if (count > 0) this.#requireDepth(depth);
    const fields: Record<string, unknown> = {};
    for (let at = 0; at < count; at++) {
      const key = this.#value(depth);
      if (typeof key !== 'string') throw invalid('a map key that is not a string', this.#at);
      if (key === '__proto__') throw invalid('a map key __proto__', this.#at);
      fields[key] = this.#value(depth);
    }
    return fields;
  }

  #extension(length: number, depth: number): unknown {
    const type = this.#unsigned(1);
    switch (type) {
      case extension.undefined:
        if (length === 1 && this.#unsigned(1) === 0) return undefined;
        throw invalid('a malformed undefined', this.#at);
      case extension.bigint:
        return this.#bigint(length);
      case extension.buffer:
        return this.#bytes.subarray(this.#take(length), this.#at);
      case extension.map: {
        const map = new Map<unknown, unknown>();
        this.#items(length, depth + 1, () => map.set(this.#value(depth + 1), this.#value(depth + 1)));
        return map;
      }
      case extension.set: {
        const set = new Set<unknown>();
        this.#items(length, depth + 1, () => set.add(this.#value(depth + 1)));
        return set;
      }
      case extension.markedText:
        return this.#text(length);
      case extension.date:
        return this.#date(length);
      default:
        throw invalid(`extension type ${type}`, this.#at - 1);
    }
  }

  #items(length: number, depth: number, readItem: () => unknown): void {
    if (length > 0) this.#requireDepth(depth);
    const outerEnd = this.#end;
    const start = this.#take(length);
    this.#end = this.#at;
    this.#at = start;
    while (this.#at < this.#end) readItem();
    this.#end = outerEnd;
  }

  #bigint(length: number): bigint {
    const start = this.#take(length);
    const sign = this.#bytes[start];
    if (length < 2 || length > 1 + bigintBytesMax || (sign !== 0 && sign !== 1))
      throw invalid('a malformed bigint', start);
    const magnitude = BigInt(`0x${this.#bytes.toString('hex', start + 1, this.#at)}`);
    return sign === 0 ? magnitude : -magnitude;
  }

  #date(length: number): Date {
    const start = this.#at;
    let nanoseconds = 0;
    let high = 0;
    if (length === 8) {
      const word = this.#unsigned(4);
      nanoseconds = word >>> 2;
      high = word & 3;
    } else if (length === 12) {
      nanoseconds = this.#unsigned(4);
      high = this.#unsigned(4) | 0;
    } else if (length !== 4) throw invalid('a malformed timestamp', start);
    const date = new Date((high * 2 ** 32 + this.#unsigned(4)) * 1_000 + nanoseconds / 1e6);
    if (nanoseconds >= 1e9 || nanoseconds % 1e6 !== 0 || Number.isNaN(date.getTime()))
      throw invalid('a timestamp that is no Date', start);
    return date;
  }

  #text(length: number): string {
    return this.#bytes.toString('utf8', this.#take(length), this.#at);
  }

  #unsigned(size: number): number {
    const start = this.#take(size);
    return size === 1 ? (this.#bytes[start] as number) : this.#bytes.readUIntBE(start, size);
  }

  /** Moves past `length` bytes. @returns where they begin */
  #take(length: number): number {
    const start = this.#at;
    if (length > this.#end - start) throw invalid('bytes end inside a value', this.#end);
    this.#at += length;
    return start;
  }

  #requireDepth(depth: number): void {
    const { depthMax } = this.#limits;
    if (depth > depthMax) throw invalid(`deeper than ${depthMax}`, this.#at);
  }
}
