/** A hash map for millions of strings. It is split into parts, because one `Map` of that size blocks its thread when it grows. */
const parts = 64;

export class SplitMap<Value> {
  readonly #parts: (Map<string, Value> | undefined)[] = Array(parts).fill(undefined);

  get(key: string): Value | undefined {
    return this.#parts[partOf(key)]?.get(key);
  }

  set(key: string, value: Value): void {
    const at = partOf(key);
    this.#parts[at] ??= new Map();
    this.#parts[at].set(key, value);
  }

  delete(key: string): void {
    this.#parts[partOf(key)]?.delete(key);
  }
}

/** Generated ids differ in their last character, and leaving that out keeps consecutive ones in one part, which is in the cache. */
function partOf(key: string): number {
  let hash = 0;
  for (let at = key.length - 2; at >= 0; at--) hash = (hash * 31 + key.charCodeAt(at)) & 0xff_ffff;
  return (hash ^ (hash >> 6)) % parts;
}
