/**
 * A table of short-lived entries with consecutive numbers.
 *
 * A `Map` rebuilds its table again and again under such use, which took a third of the time of a local ask. So an entry
 * gets the slot that its number selects, and goes into a map only if that slot is still taken.
 */
const slotCount = 1_024;

export class ShortLived<Entry extends { readonly id: number }> {
  size = 0;
  readonly #slots = new Array<Entry | undefined>(slotCount).fill(undefined);
  readonly #overflow = new Map<number, Entry>();

  add(entry: Entry): void {
    const at = slotOf(entry.id);
    if (this.#slots[at] === undefined) this.#slots[at] = entry;
    else this.#overflow.set(entry.id, entry);
    this.size++;
  }

  get(id: number): Entry | undefined {
    const entry = this.#slots[slotOf(id)];
    return entry?.id === id ? entry : this.#overflow.get(id);
  }

  /** @param entry must be in the table */
  delete(entry: Entry): void {
    const at = slotOf(entry.id);
    if (this.#slots[at] === entry) this.#slots[at] = undefined;
    else this.#overflow.delete(entry.id);
    this.size--;
  }

  /** A copy of the entries, in the order of their numbers. */
  all(): Entry[] {
    const inSlots = this.#slots.filter((entry) => entry !== undefined);
    return [...inSlots, ...this.#overflow.values()].sort((one, other) => one.id - other.id);
  }
}

function slotOf(id: number): number {
  return id & (slotCount - 1);
}
