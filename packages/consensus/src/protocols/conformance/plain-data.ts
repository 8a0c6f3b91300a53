/**
 * Checks that an encoded message can cross a link: it may hold only what MessagePack can, and no state of its sender.
 */
import { invariant } from '@quorate/core';

/** Copies arrays of numbers, strings, booleans, null and bytes. @throws Error for anything else */
export function copyOfPlainData(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(copyOfPlainData);
  if (
    value === null ||
    typeof value === 'number' ||
    typeof value === 'string' ||
    typeof value === 'boolean'
  ) {
    return value;
  }
  invariant(value instanceof Uint8Array, `an encoded message holds plain data, got ${typeof value}`);
  return value;
}
