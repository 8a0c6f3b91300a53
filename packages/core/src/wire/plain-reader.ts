/**
 * Decodes plain data in one pass, checking the bytes while it reads. The values are exactly those of msgpackr.
 *
 * It never rejects bytes. It declines anything that is invalid or has types, and `codec.ts` then starts again with `scan`.
 * So the scan alone decides what is allowed, and words every error.
 */
import type { ValueLimits } from './limits.ts';

/** Returned in place of a value. */
export const unread = Symbol('unread');

/** Up to this length, a loop is faster than a call into Node. */
const loopedMax = 24;
const unitsByLength = Array.from({ length: loopedMax + 1 }, (_, length) => Array.from({ length }, () => 0));
const float = new DataView(new ArrayBuffer(8));
/** Short ASCII keys by a hash of their bytes. V8 would otherwise have to look up each new string before using it as a key. */
const knownKeys = new Array<string>(1_024).fill('');

// Reading runs no code of the app, so one state serves the whole thread.
const noBytes = new Uint8Array(0);
let source: Uint8Array = noBytes;
let end = 0;
/** The next offset. It never decreases, and is beyond `end` once the bytes are declined. */
let at = 0;
/** Every item takes at least a byte, so all arrays together cannot claim more items, however they are nested. */
let itemsLeft = 0;
/** What byte arrays in the result are views of; undefined until a copy is needed. */
let viewed: Uint8Array | undefined;
/** A view of `source`; undefined until a text needs it. */
let texts: Buffer | undefined;

/**
 * @param isCopy whether byte arrays in the result are views of a copy of `bytes`, and not of `bytes`
 * @returns the value, or {@link unread}
 */
export function readPlain(bytes: Uint8Array, limits: ValueLimits, isCopy: boolean): unknown {
  // Every value takes at least a byte, so there is no need to count them.
  if (!(bytes instanceof Uint8Array) || bytes.length > limits.elementsMax) return unread;
  source = bytes;
  texts = undefined;
  viewed = isCopy ? undefined : bytes;
  at = 0;
  end = bytes.length;
  itemsLeft = end;
  const value = readValue(limits.depthMax);
  source = noBytes;
  viewed = undefined;
  texts = undefined;
  return at === end ? value : unread;
}

function decline(): undefined {
  at = end + 1;
  return undefined;
}

function readValue(depthLeft: number): unknown {
  if (at >= end) return decline();
  const head = source[at++] as number;
  if (head < 0x80) return head;
  if (head < 0x90) return readObject(head & 0x0f, depthLeft);
  if (head < 0xa0) return readArray(head & 0x0f, depthLeft);
  if (head < 0xc0) return readText(head & 0x1f);
  if (head >= 0xcc && head <= 0xce) return readUnsigned(1 << (head - 0xcc));
  return readOther(head, depthLeft);
}

function readOther(head: number, depthLeft: number): unknown {
  switch (head) {
    case 0xc0:
      return null;
    case 0xc2:
      return false;
    case 0xc3:
      return true;
    case 0xc4:
    case 0xc5:
    case 0xc6:
      return readBytes(readUnsigned(1 << (head - 0xc4)));
    case 0xcb:
      float.setUint32(0, readUnsigned(4));
      float.setUint32(4, readUnsigned(4));
      return float.getFloat64(0);
    case 0xd0:
      return (readUnsigned(1) << 24) >> 24;
    case 0xd1:
      return (readUnsigned(2) << 16) >> 16;
    case 0xd2:
      return readUnsigned(4) >> 0;
    case 0xd4:
      return readUnsigned(2) === 0 ? undefined : decline();
    case 0xd9:
    case 0xda:
    case 0xdb:
      return readText(readUnsigned(1 << (head - 0xd9)));
    case 0xdc:
    case 0xdd:
      return readArray(readUnsigned(2 << (head - 0xdc)), depthLeft);
    case 0xde:
    case 0xdf:
      return readObject(readUnsigned(2 << (head - 0xde)), depthLeft);
    default:
      return head >= 0xe0 ? head - 0x100 : decline();
  }
}

/** @param size 1, 2 or 4 bytes */
function readUnsigned(size: number): number {
  const from = at;
  at += size;
  if (at > end) return 0;
  const bytes = source;
  const first = bytes[from] as number;
  if (size === 1) return first;
  const high = (first << 8) | (bytes[from + 1] as number);
  if (size === 2) return high;
  return ((high << 16) | ((bytes[from + 2] as number) << 8) | (bytes[from + 3] as number)) >>> 0;
}

function readBytes(length: number): Uint8Array | undefined {
  if (length > end - at) return decline();
  viewed ??= new Uint8Array(source);
  const bytes = new Uint8Array(viewed.buffer, viewed.byteOffset + at, length);
  at += length;
  return bytes;
}

function readText(length: number): string | undefined {
  if (length > end - at) return decline();
  const bytes = source;
  const from = at;
  at += length;
  if (length <= loopedMax) {
    const units = unitsByLength[length] as number[];
    let bits = 0;
    for (let next = 0; next < length; next++) {
      const byte = bytes[from + next] as number;
      bits |= byte;
      units[next] = byte;
    }
    if (bits < 0x80) return String.fromCharCode.apply(null, units);
  }
  texts ??= Buffer.from(bytes.buffer, bytes.byteOffset, end);
  const text = texts.toString('utf8', from, at);
  // What msgpackr makes of a byte order mark and of invalid UTF-8 depends on the length of the text.
  return text.charCodeAt(0) === 0xfeff || text.includes('\ufffd') ? decline() : text;
}

function readArray(length: number, depthLeft: number): unknown[] | undefined {
  if (depthLeft <= 0 || length > itemsLeft || length > end - at) return decline();
  itemsLeft -= length;
  const items = new Array<unknown>(length);
  for (let next = 0; next < length; next++) items[next] = readValue(depthLeft - 1);
  return items;
}

function readObject(size: number, depthLeft: number): object | undefined {
  if (depthLeft <= 0) return decline();
  const fields: Record<string, unknown> = {};
  for (let left = size; left > 0; left--) {
    const key = readKey();
    if (typeof key !== 'string' || key === '__proto__') return decline();
    fields[key] = readValue(depthLeft - 1);
  }
  return fields;
}

function readKey(): unknown {
  const bytes = source;
  const from = at + 1;
  const length = from < end ? (bytes[at] as number) - 0xa0 : -1;
  if (length < 0 || length >= 0x20 || length > end - from) return readValue(0);
  let hash = length;
  let bits = 0;
  for (let next = 0; next < length; next++) {
    const byte = bytes[from + next] as number;
    bits |= byte;
    hash = (hash * 31 + byte) & 0x3ff;
  }
  if (bits >= 0x80) return readValue(0);
  const known = knownKeys[hash] as string;
  let isKnown = known.length === length;
  for (let next = 0; isKnown && next < length; next++)
    isKnown = known.charCodeAt(next) === bytes[from + next];
  if (isKnown) {
    at = from + length;
    return known;
  }
  const key = readValue(0) as string;
  knownKeys[hash] = key;
  return key;
}
