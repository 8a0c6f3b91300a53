/** The memory that the trees of one node share: for pages that they have read, and for rows that they keep on the heap. */
import { pageBytes } from './page-format.ts';

const defaultBytes = 8 * 2 ** 20;

interface Slot {
  /** The id of a share, or 0. */
  owner: number;
  number: number;
  readonly page: Buffer;
}

export class NodeCache {
  /** For each of the two uses. */
  readonly bytes: number;
  readonly slots: (Slot | undefined)[];
  heldBytes = 0;
  shares = 0;
  lastId = 0;

  constructor(bytes: number = defaultBytes) {
    this.bytes = bytes;
    this.slots = new Array(Math.ceil(bytes / pageBytes)).fill(undefined);
  }
}

/** The part of a `NodeCache` that one state uses. */
export class CacheShare {
  readonly cache: NodeCache;
  readonly #id: number;
  #heldBytes = 0;
  #hasLeft = false;

  constructor(cache: NodeCache) {
    this.cache = cache;
    this.#id = ++cache.lastId;
    cache.shares += 1;
  }

  get bytesMax(): number {
    return this.cache.bytes;
  }

  find(number: number): Buffer | undefined {
    return this.#slotWith(number)?.page;
  }

  /** @returns the page, which the next call may overwrite */
  load(number: number, read: (into: Buffer) => void): Buffer {
    const at = this.#placeOf(number);
    const slot = this.cache.slots[at] ?? { owner: 0, number, page: Buffer.allocUnsafeSlow(pageBytes) };
    this.cache.slots[at] = slot;
    // A read that fails leaves other bytes in the slot.
    slot.owner = 0;
    read(slot.page);
    slot.owner = this.#id;
    slot.number = number;
    return slot.page;
  }

  forget(number: number): void {
    const slot = this.#slotWith(number);
    if (slot !== undefined) slot.owner = 0;
  }

  /** Notes how much the state keeps on the heap. @returns how much it may keep: what the others leave, or an equal part */
  hold(bytes: number): number {
    const { cache } = this;
    if (this.#hasLeft) return cache.bytes;
    cache.heldBytes += bytes - this.#heldBytes;
    this.#heldBytes = bytes;
    return Math.max(cache.bytes - (cache.heldBytes - bytes), cache.bytes / cache.shares);
  }

  leave(): void {
    if (this.#hasLeft) return;
    this.hold(0);
    this.#hasLeft = true;
    this.cache.shares -= 1;
  }

  #slotWith(number: number): Slot | undefined {
    const slot = this.cache.slots[this.#placeOf(number)];
    return slot?.owner === this.#id && slot.number === number ? slot : undefined;
  }

  /** A page has one possible slot. The factor keeps the roots of the trees apart. */
  #placeOf(number: number): number {
    return (number + 389 * this.#id) % this.cache.slots.length;
  }
}
