/**
 * A map in the order of insertion, whose rows a snapshot reads while commands continue. Unlike with a `SortedMap`, the
 * values may refer to each other and be changed in place, and a change needs no search in a tree.
 *
 * Before an entry changes, its rows are copied for each snapshot that has not read them yet. So the owner has to call
 * `edit` before it changes anything that the rows of a value contain.
 */

interface Entry<Key, Value> {
  readonly key: Key;
  /** Undefined once the entry is deleted. */
  value: Value | undefined;
  /** Ascends in the order of insertion. */
  readonly serial: number;
}

/** A snapshot that is being read. */
interface Walk<Key, Value, Row> {
  /** It has yet to read the entries with `next <= serial < end`. */
  next: number;
  readonly end: number;
  readonly rowsOf: (value: Value, key: Key) => readonly Row[];
  /** The rows of the entries that have changed since it began. */
  readonly before: Map<Entry<Key, Value>, readonly Row[]>;
}

const gapsMin = 256;

/** A snapshot may be abandoned without being closed. A weak reference would not do, because each use keeps it alive. */
const abandoned = new FinalizationRegistry<[Set<object>, object]>(([walks, walk]) => walks.delete(walk));

export class SavedMap<Key, Value extends NonNullable<unknown>> {
  #entries = new Map<Key, Entry<Key, Value>>();
  /** Includes deleted entries. It is only appended to or replaced, because snapshots read it. */
  #order: Entry<Key, Value>[] = [];
  /** All entries of `#order` before this place are deleted. */
  #head = 0;
  #nextSerial = 0;
  readonly #walks = new Set<Walk<Key, Value, unknown>>();

  get size(): number {
    return this.#entries.size;
  }

  /** The oldest value. */
  get first(): Value | undefined {
    while (this.#head < this.#order.length && this.#order[this.#head]?.value === undefined) this.#head += 1;
    return this.#order[this.#head]?.value;
  }

  has(key: Key): boolean {
    return this.#entries.has(key);
  }

  /** The caller must not change the rows of the value. */
  get(key: Key): Value | undefined {
    return this.#entries.get(key)?.value;
  }

  /** Like `get`, but the value may be changed until the current command ends. */
  edit(key: Key): Value | undefined {
    const entry = this.#entries.get(key);
    if (entry !== undefined && this.#walks.size > 0) this.#keep(entry);
    return entry?.value;
  }

  /** A key that exists keeps its place. */
  set(key: Key, value: Value): void {
    const known = this.#entries.get(key);
    if (known === undefined) {
      const entry = { key, value, serial: this.#nextSerial++ };
      this.#entries.set(key, entry);
      this.#order.push(entry);
    } else {
      if (this.#walks.size > 0) this.#keep(known);
      known.value = value;
    }
  }

  /** @returns whether the key existed */
  delete(key: Key): boolean {
    const entry = this.#entries.get(key);
    if (entry === undefined) return false;
    if (this.#walks.size > 0) this.#keep(entry);
    entry.value = undefined;
    this.#entries.delete(key);
    if (this.#order.length > gapsMin + 2 * this.#entries.size) this.#compact();
    return true;
  }

  /** A copy, the oldest first. */
  values(): Value[] {
    return Array.from(this.#entries.values(), ({ value }) => value as Value);
  }

  /**
   * The rows of all entries as of this call, which takes constant time. They can be read once.
   * @param rowsOf must return nothing that is later changed in place
   */
  rows<Row>(rowsOf: (value: Value, key: Key) => readonly Row[]): Iterable<Row> {
    if (this.#entries.size === 0) return [];
    const walk: Walk<Key, Value, Row> = { next: 0, end: this.#nextSerial, rowsOf, before: new Map() };
    this.#walks.add(walk);
    const rows = read(this.#order, walk, () => this.#walks.delete(walk));
    abandoned.register(rows, [this.#walks, walk]);
    return rows;
  }

  #keep(entry: Entry<Key, Value>): void {
    for (const walk of this.#walks) {
      if (entry.serial >= walk.next && entry.serial < walk.end && !walk.before.has(entry))
        walk.before.set(entry, walk.rowsOf(entry.value as Value, entry.key));
    }
  }

  /** The `Map` is replaced as well, for the reason that `RenewedMap` gives. */
  #compact(): void {
    this.#entries = new Map(this.#entries);
    this.#order = [...this.#entries.values()];
    this.#head = 0;
  }
}

function* read<Key, Value, Row>(
  order: readonly Entry<Key, Value>[],
  walk: Walk<Key, Value, Row>,
  end: () => void,
): Generator<Row> {
  for (const entry of order) {
    const { key, value, serial } = entry;
    if (serial >= walk.end) break;
    const rows = walk.before.get(entry) ?? (value === undefined ? [] : walk.rowsOf(value, key));
    walk.before.delete(entry);
    walk.next = serial + 1;
    yield* rows;
  }
  end();
}
