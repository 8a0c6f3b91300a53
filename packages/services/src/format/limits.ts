/** The limits of the services, and the checks that reject an argument before anything is sent. */
import { CodedError, encodableText, optionInvalid } from '@quorate/core';

/** Of a key, a path or the name of a lock, in UTF-8. */
export const nameBytesMax = 1_024;

/** Of an expiring key: ten years. */
export const ttlMsMax = 3_653 * 24 * 3_600_000;

/**
 * The error for an invalid argument of any type and size.
 * @param problem Starts the message in place of the argument, for cases in which its value is not what is wrong.
 */
export function invalid(what: string, value: unknown, allowed: string, problem?: string): CodedError {
  const isObject = typeof value === 'function' || (typeof value === 'object' && value !== null);
  const tag = isObject ? Object.prototype.toString.call(value) : undefined;
  const isLong = typeof value === 'string' && value.length > 60;
  const error = optionInvalid(what, tag ?? (isLong ? `${value.slice(0, 60)}…` : value), allowed);
  const cause = problem ?? (tag && `option ${what}: this ${tag.slice('[object '.length, -1)} is not allowed`);
  return cause === undefined
    ? error
    : new CodedError(error.code, `${cause}; allowed: ${allowed}`, error.details);
}

/** @param bytesMin 0 for a prefix @throws CodedError ERR_OPTION_INVALID */
export function checkName(
  what: string,
  name: unknown,
  bytesMin = 1,
  bytesMax = nameBytesMax,
): asserts name is string {
  if (typeof name !== 'string' || name.length < bytesMin || !fitsIn(name, bytesMax))
    throw invalid(what, name, `a string of ${bytesMin} to ${bytesMax} bytes of UTF-8`);
  if (name.charCodeAt(0) === 0xfeff || encodableText(name) !== name)
    throw invalid(what, name, 'well-formed text that does not begin with a byte order mark');
}

/** Whether the text has at most `bytesMax` bytes of UTF-8. */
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
