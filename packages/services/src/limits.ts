/** The limits of the services, and the checks that refuse an argument before anything is sent. */
import { type CodedError, encodableText, optionInvalid } from '@quorate/core';

/** Of a key, a path or the name of a lock, in UTF-8. */
export const nameBytesMax = 1_024;

/** The error for an argument of any type and size. */
export function invalid(what: string, value: unknown, allowed: string): CodedError {
  if (typeof value === 'string' && value.length > 60)
    return optionInvalid(what, `${value.slice(0, 60)}…`, allowed);
  const isObject = typeof value === 'function' || (typeof value === 'object' && value !== null);
  return optionInvalid(what, isObject ? Object.prototype.toString.call(value) : value, allowed);
}

/** @param bytesMin 0 for a prefix @throws CodedError ERR_OPTION_INVALID */
export function checkName(what: string, name: unknown, bytesMin = 1): asserts name is string {
  if (typeof name !== 'string' || name.length < bytesMin || !fitsIn(name, nameBytesMax))
    throw invalid(what, name, `a string of ${bytesMin} to ${nameBytesMax} bytes of UTF-8`);
  if (name.charCodeAt(0) === 0xfeff || encodableText(name) !== name)
    throw invalid(what, name, 'well-formed text that does not begin with a byte order mark');
}

/** Whether the text has at most so many bytes of UTF-8. */
export function fitsIn(text: string, bytesMax: number): boolean {
  return 3 * text.length <= bytesMax || (text.length <= bytesMax && Buffer.byteLength(text) <= bytesMax);
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkWhole(what: string, value: unknown, min: number, max?: number): asserts value is number {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= min && value <= (max ?? value))
    return;
  throw invalid(
    what,
    value,
    max === undefined ? `a whole number >= ${min}` : `a whole number in ${min}..${max}`,
  );
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkFlag(what: string, value: unknown): asserts value is boolean {
  if (typeof value !== 'boolean') throw invalid(what, value, 'true, false');
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkFunction(what: string, value: unknown): void {
  if (typeof value !== 'function') throw invalid(what, value, 'a function');
}
