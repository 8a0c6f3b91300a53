/** The keys of a `SortedMap` that consist of several parts, and their order. */

/** A key of a {@link SortedMap} with several parts, such as a deadline and a name. */
export type ArrayKey = readonly (string | number)[];

/** A key, or the first parts of an array key. Those come before every key that begins with them. */
export type KeyBound<Key> = Key | (Key extends ArrayKey ? Readonly<Partial<Key>> : never);

export function isArrayKey(key: unknown): key is ArrayKey {
  if (!Array.isArray(key)) return false;
  // Unlike `every`, this loop also sees the holes of a sparse array.
  for (const part of key)
    if (typeof part === 'number' ? Number.isNaN(part) : typeof part !== 'string') return false;
  return true;
}

/** A copy that nobody can change. The addition turns -0 into 0, as restoring a snapshot would. */
export function frozenKey(key: ArrayKey): ArrayKey {
  return Object.freeze(Array.from(key, (part) => (typeof part === 'number' ? part + 0 : part)));
}

/** Negative if `one` comes first, and 0 if the keys are equal. */
export function compareKeys(one: ArrayKey, other: ArrayKey): number {
  for (let at = 0; at < one.length && at < other.length; at++) {
    const left = one[at] as string | number;
    const right = other[at] as string | number;
    if (typeof left !== typeof right) return typeof left === 'number' ? -1 : 1;
    if (left !== right) return left < right ? -1 : 1;
  }
  return one.length - other.length;
}
