/**
 * The state of an actor between calls: its MessagePack, as a string with one character for each byte.
 *
 * A string is immutable and can be compared with `===`. A `Uint8Array` would also take about 200 bytes more, which is
 * several times the size of a typical state.
 */
import { type Brand, messageOf } from '@quorate/core';
import {
  declined,
  decodeCopy,
  packBorrowed,
  typedLimits,
  valueLimits,
  withDictionaries,
  writePlain,
} from '@quorate/core/internal';
import { invalid } from '../format/limits.ts';
import { valueBytesMax } from '../format/value.ts';

export type PackedState = Brand<string, 'PackedState'>;

const plainLimits = { ...valueLimits, bytesMax: valueBytesMax, types: 'kept' } as const;
const dictionaryLimits = withDictionaries(plainLimits);
const readLimits = withDictionaries(typedLimits);

/** Every state passes through this buffer, which saves an allocation. Its pages take memory only once they are used. */
const scratch = Buffer.allocUnsafeSlow(valueBytesMax);
/** For a short state, a new view would cost more than copying it. */
const shortViews = Array.from({ length: 256 }, (_, length) => new Uint8Array(scratch.buffer, 0, length));

/**
 * @param keepsDictionaries whether every replica can decode one; otherwise it is stored as a plain object
 * @throws CodedError ERR_OPTION_INVALID
 */
export function packState(
  state: unknown,
  keepsDictionaries = true,
  what: 'state' | 'value' = 'state',
): PackedState {
  const limits = keepsDictionaries ? dictionaryLimits : plainLimits;
  try {
    if (state === undefined) throw new TypeError('it is undefined');
    const end = writePlain(state, limits, scratch, 0, valueBytesMax);
    if (end !== declined) return scratch.toString('latin1', 0, end) as PackedState;
    const bytes = packBorrowed(state, limits);
    if (bytes.length > valueBytesMax) throw new RangeError(`it has ${bytes.length} bytes`);
    return stateFromBytes(bytes);
  } catch (error) {
    throw notStorable(what, error);
  }
}

/** Returns a copy, which a handler may change freely. */
export function unpackState(state: PackedState): unknown {
  return decodeState(borrowBytes(state));
}

export function decodeState(bytes: Uint8Array): unknown {
  return decodeCopy(bytes, readLimits);
}

/** The same state for a format without dictionaries. */
export function withoutDictionaries(state: PackedState): PackedState {
  // A dictionary begins with the head of `ext 32`, which few states contain.
  return state.includes('\xc9') ? packState(unpackState(state), false) : state;
}

/** NaN is a `float 64` with either sign, and all bits of its exponent set. */
export function mayHoldNan(state: PackedState): boolean {
  return state.includes('\xcb\x7f') || state.includes('\xcb\xff');
}

export function stateToBytes(state: PackedState): Uint8Array {
  return borrowBytes(state).slice();
}

export function stateFromBytes(bytes: Uint8Array): PackedState {
  scratch.set(bytes);
  return scratch.toString('latin1', 0, bytes.length) as PackedState;
}

/** The result is valid until the next call of any function in this file. */
function borrowBytes(state: PackedState): Uint8Array {
  const length = scratch.write(state, 0, 'latin1');
  return shortViews[length] ?? new Uint8Array(scratch.buffer, 0, length);
}

export function notStorable(what: 'state' | 'result' | 'value', cause: unknown): Error {
  const allowed = `a MessagePack value of at most ${valueBytesMax} bytes`;
  const owner = what === 'value' ? 'a collection' : 'the actor';
  return invalid(what, undefined, allowed, `the ${what} of ${owner} cannot be stored: ${messageOf(cause)}`);
}
