/**
 * For items that come and go with every call. A `Set` makes a new table whenever it has grown or shrunk, and its former
 * tables keep their items from the young generation's garbage collection.
 */

/** The place of an item in its list. */
export interface Link<Item> {
  /** Undefined once it is removed: a link in the old generation would keep it too. */
  item: Item | undefined;
  previous: Link<Item> | undefined;
  next: Link<Item> | undefined;
}

export class LinkedList<Item> {
  #last: Link<Item> | undefined;

  add(item: Item): Link<Item> {
    const link = { item, previous: this.#last, next: undefined };
    if (this.#last !== undefined) this.#last.next = link;
    this.#last = link;
    return link;
  }

  /** Does nothing if it was removed before. */
  remove(link: Link<Item>): void {
    const { previous, next } = link;
    if (previous !== undefined) previous.next = next;
    if (next !== undefined) next.previous = previous;
    if (link === this.#last) this.#last = previous;
    link.item = undefined;
    link.previous = undefined;
    link.next = undefined;
  }

  /** A copy, the oldest first. */
  items(): Item[] {
    const items: Item[] = [];
    for (let link = this.#last; link !== undefined; link = link.previous) items.push(link.item as Item);
    return items.reverse();
  }
}
