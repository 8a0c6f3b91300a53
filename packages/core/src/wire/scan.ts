/**
 * Checks encoded bytes before they are decoded.
 *
 * A MessagePack decoder trusts its input: five bytes may claim a hundred million elements, a few thousand may nest
 * until the stack overflows, and msgpackr's extension types would compile records and make regular expressions. The
 * scan reads only the head of each value, allocates nothing, and accepts only what {@link encodeValue} makes: nil,
 * booleans, numbers of up to 64 bits, strings, bytes, arrays, and maps with string keys. It costs a few nanoseconds a
 * value.
 */
import { CodedError } from '../errors/coded-error.ts';
import { depthMax, type ValueLimits } from './limits.ts';

/**
 * How many values are still missing at each level. Shared, because a scan never awaits or re-enters. A count can exceed
 * 32 bits, and each read of a `Float64Array` allocates until the code is optimized, so this is a plain array.
 */
const missing = Array.from({ length: depthMax + 2 }, () => 0);
/** 1 where the level is a map. */
const isMap = new Uint8Array(depthMax + 2);

/** The one key that would set an object's prototype. */
const prototypeKey = new TextEncoder().encode('__proto__');

/**
 * Checks that `bytes` hold exactly one complete value within `limits`. If these allow types, it stops at the first
 * extension type, and `readTyped` has to check the value instead.
 * @returns `bytes` if there is a byte array in it, `types` if it has stopped
 * @throws CodedError `ERR_FRAME_INVALID`, with what is wrong and the offset
 */
export function scan(bytes: Uint8Array, limits: ValueLimits): 'plain' | 'bytes' | 'types' {
  let holdsBytes = false;
  let at = 0;
  let depth = 0;
  let elements = 0;
  missing[0] = 1;
  isMap[0] = 0;
  const end = bytes.length;
  while (true) {
    while (missing[depth] === 0) {
      if (depth === 0) {
        if (at > end) throw invalid('bytes end inside a value', end);
        if (at < end) throw invalid('bytes after the value', at);
        return holdsBytes ? 'bytes' : 'plain';
      }
      depth--;
    }
    if (at >= end) throw invalid('bytes end inside a value', at);
    if (++elements > limits.elementsMax) throw invalid(`more than ${limits.elementsMax} values`, at);
    const left = missing[depth] as number;
    missing[depth] = left - 1;
    const head = bytes[at] as number;
    if (head >= 0xc7 && limits.types !== undefined && isTypeHead(head)) return 'types';
    if (isMap[depth] === 1 && (left & 1) === 0) checkKey(bytes, at, head);
    const count = itemsOf(bytes, at, head);
    if (count < 0) {
      holdsBytes ||= head >= 0xc4 && head <= 0xc6;
      // A value that reaches beyond the end is noticed after the loop.
      at -= count;
      continue;
    }
    at += head < 0xa0 ? 1 : (head & 1) === 0 ? 3 : 5;
    if (count === 0) continue;
    if (++depth > limits.depthMax) throw invalid(`deeper than ${limits.depthMax}`, at);
    missing[depth] = count;
    isMap[depth] = head < 0x90 || head > 0xdd ? 1 : 0;
  }
}

/** The heads with which `value-writer.ts` begins an extension type other than `undefined`. */
function isTypeHead(head: number): boolean {
  return head <= 0xc9 || head === 0xd6 || head === 0xd7;
}

/** For a plain value minus its length in bytes with the head, for a container how many values it holds. */
function itemsOf(bytes: Uint8Array, at: number, head: number): number {
  if (head < 0x80 || head >= 0xe0) return -1;
  if (head < 0x90) return (head & 0x0f) * 2;
  if (head < 0xa0) return head & 0x0f;
  if (head < 0xc0) return -(1 + (head & 0x1f));
  switch (head) {
    case 0xc0: // nil
    case 0xc2: // false
    case 0xc3: // true
      return -1;
    case 0xc4: // bytes and strings, length in 8 bits
    case 0xd9:
      return -(2 + unsigned(bytes, at + 1, 1));
    case 0xc5: // in 16 bits
    case 0xda:
      return -(3 + unsigned(bytes, at + 1, 2));
    case 0xc6: // in 32 bits
    case 0xdb:
      return -(5 + unsigned(bytes, at + 1, 4));
    case 0xcc: // whole numbers and floats
    case 0xd0:
      return -2;
    case 0xcd:
    case 0xd1:
      return -3;
    case 0xca:
    case 0xce:
    case 0xd2:
      return -5;
    case 0xcb:
      return -9;
    case 0xd4: // the one extension: `undefined`, as msgpackr writes it
      if (bytes[at + 1] === 0 && bytes[at + 2] === 0) return -3;
      throw invalid('an extension type', at);
    case 0xdc:
      return unsigned(bytes, at + 1, 2);
    case 0xdd:
      return unsigned(bytes, at + 1, 4);
    case 0xde:
      return unsigned(bytes, at + 1, 2) * 2;
    case 0xdf:
      return unsigned(bytes, at + 1, 4) * 2;
    default: // 64-bit integers, the unused 0xc1, every other extension
      throw invalid(`type 0x${head.toString(16)}`, at);
  }
}

/** Bytes beyond the end count as zero, because the caller checks the length. */
function unsigned(bytes: Uint8Array, at: number, size: 1 | 2 | 4): number {
  let value = 0;
  for (let next = at; next < at + size; next++) value = value * 256 + (bytes[next] ?? 0);
  return value;
}

function checkKey(bytes: Uint8Array, at: number, head: number): void {
  const isShort = head >= 0xa0 && head < 0xc0;
  if (!isShort && (head < 0xd9 || head > 0xdb)) throw invalid('a map key that is not a string', at);
  const lengthBytes = isShort ? 0 : 1 << (head - 0xd9);
  const length = isShort ? head & 0x1f : unsigned(bytes, at + 1, lengthBytes as 1 | 2 | 4);
  if (length !== prototypeKey.length) return;
  const start = at + 1 + lengthBytes;
  if (prototypeKey.every((byte, offset) => bytes[start + offset] === byte)) {
    throw invalid('a map key __proto__', at);
  }
}

export function invalid(what: string, at: number): CodedError {
  return new CodedError('ERR_FRAME_INVALID', `encoded value: ${what}, at byte ${at}`, { what, at });
}
