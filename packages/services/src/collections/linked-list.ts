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
  #first: Link<Item> | undefined;
  #last: Link<Item> | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** The oldest. */
  get first(): Item | undefined {
    return this.#first?.item;
  }

  add(item: Item): Link<Item> {
    const link = { item, previous: this.#last, next: undefined };
    if (this.#last === undefined) this.#first = link;
    else this.#last.next = link;
    this.#last = link;
    this.#size += 1;
    return link;
  }

  /** @returns false if it was removed before */
  remove(link: Link<Item>): boolean {
    const { item, previous, next } = link;
    if (item === undefined) return false;
    if (previous === undefined) this.#first = next;
    else previous.next = next;
    if (next === undefined) this.#last = previous;
    else next.previous = previous;
    link.item = undefined;
    link.previous = undefined;
    link.next = undefined;
    this.#size -= 1;
    return true;
  }

  /** The oldest that is wanted. */
  find(isWanted: (item: Item) => boolean): Item | undefined {
    for (let link = this.#first; link !== undefined; link = link.next)
      if (isWanted(link.item as Item)) return link.item;
    return undefined;
  }

  /** A copy of up to `count` items, the oldest first. */
  oldest(count: number): Item[] {
    const items: Item[] = [];
    for (let link = this.#first; link !== undefined && items.length < count; link = link.next)
      items.push(link.item as Item);
    return items;
  }

  /** Takes out the oldest. */
  shift(): Item | undefined {
    const { first } = this;
    if (this.#first !== undefined) this.remove(this.#first);
    return first;
  }

  /** A copy, the oldest first. @param isWanted the copy begins behind the newest item that is not */
  items(isWanted: (item: Item) => boolean = () => true): Item[] {
    const items: Item[] = [];
    for (let link = this.#last; link !== undefined && isWanted(link.item as Item); link = link.previous)
      items.push(link.item as Item);
    return items.reverse();
  }
}
