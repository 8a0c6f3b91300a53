/**
 * Checks that a value can be encoded, before the encoder sees it.
 *
 * An encoder alone would turn a function into nothing, a class instance into a plain object, and a big integer into
 * something that the receiver rejects together with the rest of the frame. Here only the one value fails, and the stack
 * shows its sender.
 */
import { CodedError, hasCode } from '../coded-error.ts';
import { type ValueLimits, valueLimits } from './limits.ts';

/** In longer strings than this, in bytes, the decoder drops a leading byte order mark. */
const markKeptBytes = 64;

/**
 * The state of the current check: how many more values it allows, how deep they may be, and the length of the strings
 * and bytes so far. A getter in the value may start another check, which restores this state afterwards.
 */
let budget = 0;
let depthMax = 0;
let length = 0;
/** Each value takes a byte besides its length, so the encoding is too large once `length - budget` exceeds this. */
let room = 0;

/**
 * Accepts null, undefined, booleans, numbers, well-formed strings, `Uint8Array`s, and arrays and plain objects of
 * these. (-0 arrives as 0, and a `Buffer` as a `Uint8Array`.)
 * @returns the length of its strings, keys and bytes together
 * @throws CodedError `ERR_VALUE_INVALID`, naming the place and what was found there
 */
export function checkEncodable(value: unknown, limits: ValueLimits = valueLimits): number {
  const outerBudget = budget;
  const outerDepthMax = depthMax;
  const outerLength = length;
  const outerRoom = room;
  const { bytesMax = Number.POSITIVE_INFINITY } = limits;
  length = 0;
  room = bytesMax - limits.elementsMax;
  budget = limits.elementsMax;
  depthMax = limits.depthMax;
  try {
    const offence = offenceIn(value, 0);
    if (length - budget > room) {
      const bytes = length + limits.elementsMax - budget;
      throw new CodedError('ERR_VALUE_INVALID', `value of at least ${bytes} bytes, more than ${bytesMax}`, {
        bytes,
        bytesMax,
      });
    }
    if (offence === undefined) return length;
    const { what, path } = offence;
    throw new CodedError('ERR_VALUE_INVALID', `value${path}: ${what} cannot be encoded`, { what, path });
  } finally {
    budget = outerBudget;
    depthMax = outerDepthMax;
    length = outerLength;
    room = outerRoom;
  }
}

/** Whether a value was rejected because of {@link ValueLimits.bytesMax}. Its encoding has at least `details.bytes`. */
export function isTooLarge(
  error: unknown,
): error is CodedError & { readonly details: { readonly bytes: number } } {
  return hasCode(error, 'ERR_VALUE_INVALID') && 'bytesMax' in (error as CodedError).details;
}

/**
 * Makes any text encodable: cuts it to `lengthMax` UTF-16 units, removes a leading byte order mark, and replaces each
 * lone surrogate by U+FFFD.
 */
export function encodableText(text: string, lengthMax = Number.POSITIVE_INFINITY): string {
  const cut = text.length > lengthMax ? text.slice(0, lengthMax) : text;
  const wellFormed = (cut as string & { toWellFormed(): string }).toWellFormed();
  return offenceInText(wellFormed) === undefined ? wellFormed : wellFormed.replace(/^\uFEFF+/, '');
}

interface Offence {
  readonly what: string;
  readonly path: string;
}

function offenceIn(value: unknown, depth: number): Offence | undefined {
  if (--budget < 0) return { what: 'more values than are allowed (or a cycle)', path: '' };
  if (length - budget > room) return { what: 'more bytes than are allowed', path: '' };
  switch (typeof value) {
    case 'number':
    case 'boolean':
    case 'undefined':
      return undefined;
    case 'string':
      length += value.length;
      return offenceInText(value);
    case 'object':
      return value === null ? undefined : offenceInObject(value, depth);
    default:
      return { what: `a ${typeof value}`, path: '' };
  }
}

function offenceInObject(value: object, depth: number): Offence | undefined {
  if (value instanceof Uint8Array) {
    length += value.length;
    return undefined;
  }
  if (depth >= depthMax) return { what: `nesting deeper than ${depthMax} (or a cycle)`, path: '' };
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) {
      const offence = offenceIn(value[at], depth + 1);
      if (offence !== undefined) return { what: offence.what, path: `[${at}]${offence.path}` };
    }
    return undefined;
  }
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) {
    return { what: `an instance of ${prototype.constructor?.name ?? 'a class'}`, path: '' };
  }
  const keys = Object.keys(value);
  budget -= keys.length;
  for (const key of keys) {
    if (key === '__proto__') return { what: 'a field named __proto__', path: '' };
    length += key.length;
    const field = (value as Record<string, unknown>)[key];
    const offence = offenceInText(key) ?? offenceIn(field, depth + 1);
    if (offence !== undefined) return { what: offence.what, path: `.${key}${offence.path}` };
  }
  return undefined;
}

function offenceInText(value: string): Offence | undefined {
  if (!(value as string & { isWellFormed(): boolean }).isWellFormed()) {
    return { what: 'a string with half a surrogate pair', path: '' };
  }
  if (value.length * 3 > markKeptBytes && value.charCodeAt(0) === 0xfeff) {
    return { what: 'a long string that starts with a byte order mark', path: '' };
  }
  return undefined;
}
