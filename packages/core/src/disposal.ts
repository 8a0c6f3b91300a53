/** The words for a call on something that `await using` has ended, which surprises whoever did not end it by hand. */

/** @param ender the method that ends it by hand, such as `stop()` */
export function disposalNote(ender: string): string {
  return `it was disposed of at the end of the block or module that declares it with "await using"; to keep it longer, declare it with const and call ${ender} yourself`;
}
