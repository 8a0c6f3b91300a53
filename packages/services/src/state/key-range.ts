/** The keys under a prefix as a range of a sorted map. */

/** From the first key with the prefix that follows `after`, up to and without the first that lacks the prefix. */
export function boundsOf(
  prefix: string,
  after: string | null,
): readonly [from: string, to: string | undefined] {
  return [after === null || after < prefix ? prefix : `${after}\0`, firstBeyond(prefix)];
}

/** The lowest string above all that have the prefix; undefined if there is none. */
function firstBeyond(prefix: string): string | undefined {
  for (let at = prefix.length - 1; at >= 0; at--) {
    const unit = prefix.charCodeAt(at);
    if (unit < 0xffff) return prefix.slice(0, at) + String.fromCharCode(unit + 1);
  }
  return undefined;
}
