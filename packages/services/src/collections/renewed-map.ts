/**
 * A map for entries that come and go with every call. A `Map` makes a new table after some deletions, and each former table
 * points to the next. Once one of them is in the old generation, the garbage collector has to copy all later ones with the
 * entries that they had. Beginning a new `Map` now and then ends that chain.
 */

const deletionsMin = 256;

export class RenewedMap<Key, Value> {
  #map = new Map<Key, Value>();
  #deletions = 0;

  get size(): number {
    return this.#map.size;
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key);
  }

  set(key: Key, value: Value): void {
    this.#map.set(key, value);
  }

  delete(key: Key): void {
    if (!this.#map.delete(key)) return;
    this.#deletions += 1;
    if (this.#deletions < deletionsMin + 16 * this.#map.size) return;
    this.#map = new Map(this.#map);
    this.#deletions = 0;
  }

  /** A copy, the oldest first. */
  entries(): (readonly [Key, Value])[] {
    return [...this.#map];
  }

  /** A copy, the oldest first. */
  values(): Value[] {
    return [...this.#map.values()];
  }
}
