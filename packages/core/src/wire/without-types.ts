/** Converts values to the form without extension types that old data has, and over which stored hashes were computed. */
import { decodeValue, encodeValue } from './codec.ts';
import { checkEncodable } from './encodable.ts';
import { BytesWithTypes, isDictionary, kindOf } from './extensions.ts';
import { typedLimits } from './limits.ts';

/**
 * A copy of `value` in which each Buffer is a `Uint8Array`, as earlier releases sent it.
 * @param value has passed `checkEncodable` with types
 * @throws CodedError `ERR_VALUE_INVALID` for what earlier releases rejected, such as a Date
 */
export function withoutTypes(value: unknown): unknown {
  const copy = copyOf(value);
  checkEncodable(copy);
  return copy;
}

function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return Array.from(value, copyOf);
  if (value instanceof BytesWithTypes) return encodeValue(decodeValue(value, typedLimits));
  switch (isDictionary(value) ? 'object' : kindOf(value)) {
    case 'bytes':
      return new Uint8Array(value as Uint8Array);
    case 'object':
      return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, copyOf(field)]));
    default:
      return value;
  }
}
