/**
 * Explains why a call fails on an object that `await using` has disposed of, since the caller never closed it
 * explicitly.
 */

/** @param ender the method that closes it explicitly, such as `stop()` */
export function disposalNote(ender: string): string {
  return `it was disposed of at the end of the block or module that declares it with "await using"; to keep it longer, declare it with const and call ${ender} yourself`;
}
