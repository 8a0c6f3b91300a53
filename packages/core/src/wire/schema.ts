/**
 * Schemas: check every field of a decoded value.
 *
 * MessagePack says what a value consists of, not whether it is a valid message. A schema returns the typed value, or
 * throws `ERR_FRAME_INVALID` with the path of the wrong field. Messages are arrays: they are small on the wire, and
 * cannot name a property of an object.
 */
import { CodedError } from '../errors/coded-error.ts';

/** Returns `value` as a `T`, or throws `ERR_FRAME_INVALID`; `path` is its place, for the error message. */
export type Schema<T> = (value: unknown, path: string) => T;

type Read<S> = S extends Schema<infer T> ? T : never;

/** The error for a value that fails a schema. It names the place and what was found there, but not the value itself. */
export function schemaViolation(path: string, expected: string, value: unknown): CodedError {
  const got = value === null ? 'null' : Array.isArray(value) ? `array of ${value.length}` : typeof value;
  return new CodedError('ERR_FRAME_INVALID', `${path}: expected ${expected}, got ${got}`, {
    path,
    expected,
    got,
  });
}

/** A whole number in [min, max]; the default range is 0 to 2^53 - 1. */
export function integer<T extends number = number>(min = 0, max = Number.MAX_SAFE_INTEGER): Schema<T> {
  return (value, path) => {
    if (typeof value === 'number' && Number.isSafeInteger(value) && value >= min && value <= max)
      return value as T;
    throw schemaViolation(path, `a whole number in ${min}..${max}`, value);
  };
}

/** A finite number. */
export const finite: Schema<number> = (value, path) => {
  if (typeof value === 'number' && Number.isFinite(value)) return value;
  throw schemaViolation(path, 'a finite number', value);
};

/** A boolean. */
export const flag: Schema<boolean> = (value, path) => {
  if (typeof value === 'boolean') return value;
  throw schemaViolation(path, 'true or false', value);
};

/** A string of at most `lengthMax` UTF-16 units. */
export function text<T extends string = string>(lengthMax: number): Schema<T> {
  return (value, path) => {
    if (typeof value === 'string' && value.length <= lengthMax) return value as T;
    throw schemaViolation(path, `a string of at most ${lengthMax} characters`, value);
  };
}

/** At most `bytesMax` bytes. The result may be a view of the frame, so copy what is kept for long. */
export function bytes(bytesMax: number): Schema<Uint8Array> {
  return (value, path) => {
    if (value instanceof Uint8Array && value.byteLength <= bytesMax) return value;
    throw schemaViolation(path, `at most ${bytesMax} bytes`, value);
  };
}

/** `null` on the wire means `undefined`. */
export function optional<T>(schema: Schema<T>): Schema<T | undefined> {
  return (value, path) => (value === null || value === undefined ? undefined : schema(value, path));
}

/** An array of at most `lengthMax` items. */
export function list<T>(item: Schema<T>, lengthMax: number): Schema<T[]> {
  return (value, path) => {
    if (!Array.isArray(value) || value.length > lengthMax) {
      throw schemaViolation(path, `an array of at most ${lengthMax}`, value);
    }
    return value.map((element, at) => readAt(item, element, path, at));
  };
}

/** An array with exactly these fields in this order. */
export function tuple<const S extends readonly Schema<unknown>[]>(
  ...fields: S
): Schema<{ -readonly [K in keyof S]: Read<S[K]> }> {
  return (value, path) => {
    if (!Array.isArray(value) || value.length !== fields.length) {
      throw schemaViolation(path, `an array of ${fields.length} fields`, value);
    }
    const read = new Array<unknown>(fields.length);
    for (let at = 0; at < fields.length; at++)
      read[at] = readAt(fields[at] as Schema<unknown>, value[at], path, at);
    return read as never;
  };
}

/** Only a value that is rejected is read with its exact path, because making the path costs more than the check. */
function readAt<T>(schema: Schema<T>, value: unknown, path: string, at: number): T {
  try {
    return schema(value, path);
  } catch {
    return schema(value, `${path}[${at}]`);
  }
}

/** Any value, for a body that another schema or the app checks. */
export const anything: Schema<unknown> = (value) => value;
