/** Bytes as strings, and encodings of numbers and text that sort as their values do. This is a stored format. */

/** A string with one character for each byte, like `PackedState`. Such strings compare as their bytes do. */
export type Bytes = string;

/** No encoded text contains this byte, and no encoded number or key begins with it. */
export const beyond: Bytes = '\xff';

const notAscii = /[\u0080-\uffff]/;

export function bytesFrom(bytes: Uint8Array): Bytes {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

export function u32(value: number): Bytes {
  return String.fromCharCode(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255);
}

export function fromU32(bytes: Bytes, from: number): number {
  let value = 0;
  for (let at = from; at < from + 4; at++) value = 256 * value + bytes.charCodeAt(at);
  return value;
}

export function u64(value: number): Bytes {
  return u32(Math.floor(value / 2 ** 32)) + u32(value >>> 0);
}

export function fromU64(bytes: Bytes, from: number): number {
  return fromU32(bytes, from) * 2 ** 32 + fromU32(bytes, from + 4);
}

const shifted = (by: number) => (byte: string) => String.fromCharCode(byte.charCodeAt(0) + by);

/** UTF-8, except that U+E000 to U+FFFF come last, as they do for `<`. */
export function textKey(text: string): Bytes {
  return notAscii.test(text) ? bytesFrom(Buffer.from(text)).replace(/[\xee\xef]/g, shifted(7)) : text;
}

export function textOf(key: Bytes): string {
  return notAscii.test(key) ? Buffer.from(key.replace(/[\xf5\xf6]/g, shifted(-7)), 'latin1').toString() : key;
}
