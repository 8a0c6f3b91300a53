/** The limits of the services, and the checks that reject an argument before anything is sent. */
import { encodableText } from '@quorate/core';
import { checkWhole, argumentInvalid as invalid } from '@quorate/core/internal';

export { checkWhole, invalid };

/** Of a key, a path or the name of a lock, in UTF-8. */
export const nameBytesMax = 1_024;

/** Of an expiring key: ten years. */
export const ttlMsMax = 3_653 * 24 * 3_600_000;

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
export function checkFlag(what: string, value: unknown): asserts value is boolean {
  if (typeof value !== 'boolean') throw invalid(what, value, 'true, false');
}

/** @throws CodedError ERR_OPTION_INVALID */
export function checkFunction(what: string, value: unknown): void {
  if (typeof value !== 'function') throw invalid(what, value, 'a function');
}

const year2000Ms = 946_684_800_000;

/** Whether a time is probably a delay, or seconds since 1970. A number below a second is a usual way to say "at once". */
export function looksLikeDelay(atMs: number, nowMs: number): boolean {
  return atMs >= 1_000 && atMs < nowMs / 10 && nowMs > year2000Ms;
}
