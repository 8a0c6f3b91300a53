/** Encodes a value of a snapshot. One that would not be restored unchanged is rejected, with the place that is wrong. */
import { CodedError, decodeValue, hasCode, type ValueLimits } from '@quorate/core';
import { encodeWithin, kindOf, stateLimits, withTypes } from '@quorate/core/internal';
import { keepsTypes } from '../format/level.ts';

const limitsWithTypes = withTypes(stateLimits);

/** Byte arrays in the result are views of `bytes`. @throws CodedError ERR_FRAME_INVALID */
export function decodeSavedValue(bytes: Uint8Array): unknown {
  return decodeValue(bytes, limitsWithTypes);
}

export type SavedValueEncoder = (value: unknown, place?: string) => Uint8Array;

/** @param findsLosses whether a value that would not be restored unchanged is rejected */
export function encoderFor(level: number, findsLosses: boolean): SavedValueEncoder {
  const encodeWith = findsLosses ? encodeUnchanged : encodeAtPlace;
  return (value, place = '') =>
    keepsTypes(level)
      ? encodeWith(limitsWithTypes, value, place)
      : encodeForEarlierReleases(encodeWith, value, place);
}

/**
 * Below level 3, a state that earlier releases can save gets the bytes that they give it, so a Buffer becomes plain bytes.
 * Any other state keeps its types: no earlier release can run that state machine, and a blank state is still at level 1.
 */
function encodeForEarlierReleases(encode: typeof encodeAtPlace, value: unknown, place: string): Uint8Array {
  try {
    return encode(stateLimits, value, place);
  } catch {
    return encode(limitsWithTypes, value, place);
  }
}

/**
 * A value in bytes that bring it back as it was.
 * @param place where in the state it is
 * @throws CodedError ERR_VALUE_INVALID, with the place
 */
export function encodeSavedValue(value: unknown, place = ''): Uint8Array {
  return encodeUnchanged(limitsWithTypes, value, place);
}

function encodeAtPlace(limits: ValueLimits, value: unknown, place: string): Uint8Array {
  try {
    return encodeWithin(limits, value);
  } catch (error) {
    if (!(error instanceof CodedError) || !hasCode(error, 'ERR_VALUE_INVALID')) throw error;
    const { path, what } = error.details;
    throw notSaved(place + path, String(what));
  }
}

function encodeUnchanged(limits: ValueLimits, value: unknown, place: string): Uint8Array {
  const encoded = encodeAtPlace(limits, value, place);
  // Only after the encoding: that fails on a cycle, in which this search would not end.
  const loss = findLoss(value);
  if (loss !== undefined) throw notSaved(place + loss.path, loss.what);
  return encoded;
}

/**
 * Only so many objects and arrays of a state are searched for getters and for fields that the encoder does not see, which
 * takes time. A state has few different shapes, so if it has such fields, one is found early.
 */
const closeLooksMax = 10_000;
/** How many are left in the present search, which is synchronous. */
let closeLooks = 0;

interface Loss {
  readonly path: string;
  readonly what: string;
}

/** The first place whose value would not be restored unchanged. */
function findLoss(value: unknown): Loss | undefined {
  closeLooks = closeLooksMax;
  return lossIn(value);
}

function lossIn(value: unknown): Loss | undefined {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return undefined;
  const unseen = closeLooks-- > 0 ? unseenIn(value) : undefined;
  if (unseen !== undefined) return unseen;
  if (Array.isArray(value)) return lossInArray(value);
  if (Object.getPrototypeOf(value) === null) return { path: '', what: 'an object without a prototype' };
  if (kindOf(value) !== 'object') return lossInInstance(value);
  for (const key of Object.keys(value)) {
    const loss = lossIn((value as Readonly<Record<string, unknown>>)[key]);
    if (loss !== undefined) return { path: `.${key}${loss.path}`, what: loss.what };
  }
  return undefined;
}

/** @param value a date, a map or a set */
function lossInInstance(value: object): Loss | undefined {
  const [field] = Object.keys(value);
  if (field !== undefined) return { path: `.${field}`, what: 'a field of a built-in object' };
  const kind = kindOf(value);
  if (kind === 'date') return undefined;
  for (const method of kind === 'map' ? (['keys', 'values'] as const) : (['values'] as const)) {
    const loss = lossInArray([...(value as Set<unknown>)[method]()]);
    if (loss !== undefined) return { path: `.${method}()${loss.path}`, what: loss.what };
  }
  return undefined;
}

function lossInArray(value: readonly unknown[]): Loss | undefined {
  // `Array.prototype` is itself an array in every realm, and the prototype of a subclass is none.
  if (!Array.isArray(Object.getPrototypeOf(value)))
    return { path: '', what: 'an instance of a subclass of Array' };
  for (let at = 0; at < value.length; at++) {
    const element = value[at];
    if (element === undefined && !Object.hasOwn(value, at))
      return { path: `[${at}]`, what: 'a hole in an array' };
    const loss = lossIn(element);
    if (loss !== undefined) return { path: `[${at}]${loss.path}`, what: loss.what };
  }
  return undefined;
}

/**
 * Only arrays up to this length are checked for named fields, as the matches of a regular expression have them: for a
 * long one the check takes longer than the encoding.
 */
const namedArrayLengthMax = 64;

function unseenIn(value: object): Loss | undefined {
  if (Object.getOwnPropertySymbols(value).length > 0)
    return { path: '', what: 'a property with a symbol key' };
  if (Array.isArray(value)) {
    const isNamed = value.length <= namedArrayLengthMax && Object.keys(value).length > value.length;
    return isNamed ? { path: '', what: 'an array with named fields' } : undefined;
  }
  for (const key of Object.keys(value)) {
    if (Object.getOwnPropertyDescriptor(value, key)?.get !== undefined)
      return { path: `.${key}`, what: 'a getter' };
  }
  return undefined;
}

/** The error of a state that is not saved. @param path where in the snapshot the value is */
export function notSaved(path: string, what: string): CodedError {
  return new CodedError(
    'ERR_VALUE_INVALID',
    `snapshot()${path} of the state machine cannot be saved: ${what}. Allowed are null, booleans, numbers, strings, ` +
      'bigints, Dates, Uint8Arrays, and arrays, Maps, Sets and plain objects of these; or a stream of Uint8Arrays',
    { path, what },
  );
}
