/**
 * Encodes the values that msgpackr cannot encode, or not always alike: those with extension types, a NaN, or objects of
 * another realm. Everything else in them gets the bytes that msgpackr gives it, because replicas compare hashes of results
 * that either encoder may have written.
 */
import { extension, isMarkedText, kindOf } from './extensions.ts';
import type { ValueLimits } from './limits.ts';

/**
 * @param value has passed `checkEncodable`
 * @param length what that returned
 * @returns bytes that may share their buffer with others
 */
export function writeTyped(value: unknown, length: number, { types }: ValueLimits): Uint8Array {
  const writer = new Writer(length, types === 'kept');
  writer.value(value);
  return writer.written;
}

/** The heads for a length of 8, 16 and 32 bits. Arrays and maps have none for 8 bits. */
type Heads = readonly [number | undefined, number, number];
const textHeads: Heads = [0xd9, 0xda, 0xdb];
const bytesHeads: Heads = [0xc4, 0xc5, 0xc6];
const extensionHeads: Heads = [0xc7, 0xc8, 0xc9];
const arrayHeads: Heads = [undefined, 0xdc, 0xdd];
const objectHeads: Heads = [undefined, 0xde, 0xdf];

class Writer {
  readonly #keepsBuffers: boolean;
  #bytes: Buffer;
  #at = 0;

  constructor(length: number, keepsBuffers: boolean) {
    this.#keepsBuffers = keepsBuffers;
    this.#bytes = Buffer.allocUnsafe(length + 256);
  }

  get written(): Uint8Array {
    return this.#bytes.subarray(0, this.#at);
  }

  value(value: unknown): void {
    switch (typeof value) {
      case 'number':
        return this.#number(value);
      case 'string':
        return this.#text(value);
      case 'boolean':
        return this.#head(value ? 0xc3 : 0xc2);
      case 'bigint':
        return this.#bigint(value);
      case 'object':
        return value === null ? this.#head(0xc0) : this.#object(value);
      default:
        return this.#head(0xd4, 2, extension.undefined);
    }
  }

  #number(value: number): void {
    if (value >>> 0 === value) {
      if (value < 0x80) return this.#head(value);
      return this.#sized([0xcc, 0xcd, 0xce], value);
    }
    if (value >> 0 === value) {
      if (value >= -0x20) return this.#head(0x100 + value);
      if (value >= -0x80) return this.#head(0xd0, 1, 0x100 + value);
      return value >= -0x8000 ? this.#head(0xd1, 2, 0x10000 + value) : this.#head(0xd2, 4, value >>> 0);
    }
    // The bits of a computed NaN depend on the processor, and on whether V8 has optimized the code.
    if (Number.isNaN(value)) {
      this.#head(0xcb, 4, 0x7ff80000);
      return this.#unsigned(4, 0);
    }
    this.#head(0xcb);
    this.#at = this.#room(8).writeDoubleBE(value, this.#at);
  }

  #text(text: string): void {
    const length = Buffer.byteLength(text);
    if (isMarkedText(text)) this.#extension(extension.markedText, length);
    else if (length < 0x20) this.#head(0xa0 | length);
    else this.#sized(textHeads, length);
    this.#room(length).write(text, this.#at, length);
    this.#at += length;
  }

  #bigint(value: bigint): void {
    const digits = (value < 0n ? -value : value).toString(16);
    const magnitude = Buffer.from(digits.length % 2 === 0 ? digits : `0${digits}`, 'hex');
    this.#extension(extension.bigint, 1 + magnitude.length);
    this.#head(value < 0n ? 1 : 0);
    this.#copy(magnitude);
  }

  #object(value: object): void {
    if (Array.isArray(value)) return this.#array(value);
    switch (kindOf(value)) {
      case 'bytes':
        return this.#binary(value as Uint8Array);
      case 'date':
        return this.#date((value as Date).getTime());
      case 'map':
        return this.#container(extension.map, () => {
          for (const [key, item] of value as Map<unknown, unknown>) {
            this.value(key);
            this.value(item);
          }
        });
      case 'set':
        return this.#container(extension.set, () => {
          for (const item of value as Set<unknown>) this.value(item);
        });
      default:
        return this.#fields(value as Readonly<Record<string, unknown>>);
    }
  }

  #array(items: readonly unknown[]): void {
    const { length } = items;
    if (length < 0x10) this.#head(0x90 | length);
    else this.#sized(arrayHeads, length);
    for (let at = 0; at < length; at++) this.value(items[at]);
  }

  #fields(fields: Readonly<Record<string, unknown>>): void {
    const keys = Object.keys(fields);
    if (keys.length < 0x10) this.#head(0x80 | keys.length);
    else this.#sized(objectHeads, keys.length);
    for (const key of keys) {
      this.#text(key);
      this.value(fields[key]);
    }
  }

  #binary(bytes: Uint8Array): void {
    if (this.#keepsBuffers && Buffer.isBuffer(bytes)) this.#extension(extension.buffer, bytes.length);
    else this.#sized(bytesHeads, bytes.length);
    this.#copy(bytes);
  }

  /** Writes the shortest of the three forms of a timestamp. */
  #date(timeMs: number): void {
    const restMs = ((timeMs % 1_000) + 1_000) % 1_000;
    const seconds = (timeMs - restMs) / 1_000;
    const nanoseconds = restMs * 1e6;
    const high = Math.floor(seconds / 2 ** 32);
    if (high === 0 && nanoseconds === 0) this.#head(0xd6, 1, extension.date);
    else if (high >= 0 && high < 4) {
      this.#head(0xd7, 1, extension.date);
      this.#unsigned(4, nanoseconds * 4 + high);
    } else {
      this.#extension(extension.date, 12);
      this.#unsigned(4, nanoseconds);
      this.#unsigned(4, high >>> 0);
    }
    this.#unsigned(4, seconds >>> 0);
  }

  /** The length is known only afterwards, so it always has 32 bits. */
  #container(type: number, writeItems: () => void): void {
    this.#head(0xc9, 4, 0);
    this.#head(type);
    const start = this.#at;
    writeItems();
    this.#bytes.writeUInt32BE(this.#at - start, start - 5);
  }

  #extension(type: number, length: number): void {
    this.#sized(extensionHeads, length);
    this.#head(type);
  }

  #sized([short, medium, long]: Heads, length: number): void {
    if (length < 0x100 && short !== undefined) this.#head(short, 1, length);
    else if (length < 0x10000) this.#head(medium, 2, length);
    else this.#head(long, 4, length);
  }

  /** Writes one byte, and behind it `number` in `size` bytes. */
  #head(head: number, size = 0, number = 0): void {
    this.#room(1)[this.#at++] = head;
    if (size > 0) this.#unsigned(size, number);
  }

  #unsigned(size: number, number: number): void {
    this.#at = this.#room(size).writeUIntBE(number, this.#at, size);
  }

  #copy(bytes: Uint8Array): void {
    this.#room(bytes.length).set(bytes, this.#at);
    this.#at += bytes.length;
  }

  #room(length: number): Buffer {
    if (this.#at + length <= this.#bytes.length) return this.#bytes;
    const larger = Buffer.allocUnsafe(Math.max(2 * this.#bytes.length, this.#at + length));
    this.#bytes.copy(larger, 0, 0, this.#at);
    this.#bytes = larger;
    return larger;
  }
}
