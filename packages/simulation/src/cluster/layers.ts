/**
 * Layers: the values that several strikes put on one node, link or disk at the same time. Each can be removed at any
 * time and in any order, and the others stay in effect.
 */
export class Layers<Key, Value> {
  readonly #byKey = new Map<Key, { readonly value: Value }[]>();
  readonly #changed: (key: Key, values: readonly Value[]) => void;

  /** @param changed called with all layers on `key`, the oldest first, whenever one is added or removed */
  constructor(changed: (key: Key, values: readonly Value[]) => void) {
    this.#changed = changed;
  }

  /** @returns what removes the layer; a second call does nothing */
  add(key: Key, value: Value): () => void {
    const layers = this.#byKey.get(key) ?? [];
    this.#byKey.set(key, layers);
    const layer = { value };
    layers.push(layer);
    this.#tell(key);
    return () => {
      const at = layers.indexOf(layer);
      if (at < 0) return;
      layers.splice(at, 1);
      this.#tell(key);
    };
  }

  isOn(key: Key): boolean {
    return (this.#byKey.get(key)?.length ?? 0) > 0;
  }

  #tell(key: Key): void {
    this.#changed(
      key,
      (this.#byKey.get(key) ?? []).map(({ value }) => value),
    );
  }
}
