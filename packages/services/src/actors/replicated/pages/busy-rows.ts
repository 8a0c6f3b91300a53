/**
 * Keeps the rows that have changed lately on the heap, and side by side in the tree. In their own places, 10,000 busy
 * actors among a million would put 10,000 pages into every save.
 *
 * While a young generation fills, the rows of the old one return to their places in the order of their keys. Replicas
 * may differ in all of this, because no result depends on it.
 *
 * Backups copy the pages, so no former version of a row may stay in them. A row is therefore in its place or in one slot.
 * Its first change has to touch the place anyway, so only the second moves it to a slot.
 */
import type { Pages } from '@quorate/consensus/state/pages/pages';
import { type Bytes, beyond, textKey, textOf, u32 } from './bytes.ts';
import { area } from './rows.ts';
import type { TreeShelves } from './shelves.ts';
import type { Tree } from './tree.ts';

export interface RowFormat<Row> {
  encode(row: Row): Bytes;
  decode(bytes: Bytes): Row;
  heapBytesOf(row: Row): number;
}

interface Slot<Row> {
  readonly number: number;
  /** Undefined once the row is deleted or has left the old generation. Then a young slot or the row's own place decides. */
  row: Row | undefined;
  isWritten: boolean;
  /** False if unknown: earlier releases leave a copy in the row's own place. */
  isPlaceEmpty: boolean;
}

const slotBytes = 100;

export class BusyRows<Row> {
  readonly #pages: Pages;
  readonly #tree: Tree;
  readonly #format: RowFormat<Row>;
  /** The generations take turns in two halves of the area, and overwrite the slots of their predecessors. */
  readonly #counts: { half: number; slots: number; bytes: number; returned: number };
  #young: Map<string, Slot<Row>>;
  #old: Map<string, Slot<Row>>;
  /** Sorted. The first `returned` of them are in their places. */
  #oldIds: readonly string[];
  /** The rows without a slot that have changed in this generation. */
  readonly #changedOnce = new Set<string>();
  #mayHaveCopies = true;

  constructor(shelves: TreeShelves, format: RowFormat<Row>) {
    this.#pages = shelves.pages;
    this.#tree = shelves.tree;
    this.#format = format;
    this.#counts = shelves.tally('busy', { half: 0, slots: 0, bytes: 0, returned: 0 });
    this.#young = this.#load(this.#counts.half, this.#counts.slots);
    this.#old = this.#load(1 - this.#counts.half, 2 ** 31);
    this.#oldIds = [...this.#old.keys()].sort();
    this.#pages.cached.hold(this.#counts.bytes);
    shelves.flushes.push(() => this.#flush());
  }

  get(id: string): Row | undefined {
    const busy = this.#busy(id);
    const bytes = busy === undefined ? this.#tree.get(placeOf(id)) : undefined;
    return bytes === undefined ? busy : this.#format.decode(bytes);
  }

  *range(from: string): Generator<[string, Row]> {
    for (const [key, bytes] of this.#tree.range(placeOf(from), area.actor + beyond)) {
      const id = textOf(key.slice(1));
      yield [id, this.#busy(id) ?? this.#format.decode(bytes)];
    }
  }

  /** A new row goes to its place at once, so that `range` finds it. */
  add(id: string, row: Row): void {
    this.#tree.set(placeOf(id), this.#format.encode(row));
  }

  update(id: string, row: Row): void {
    if (this.#mayHaveCopies) this.#eraseCopies();
    const counts = this.#counts;
    const slot = this.#young.get(id);
    const isFirst = slot === undefined && !this.#changedOnce.delete(id);
    if (isFirst) counts.bytes += slotBytes + id.length;
    if (isFirst && !this.#old.has(id)) {
      this.#changedOnce.add(id);
      this.add(id, row);
    } else this.#putInSlot(id, row, slot);
    const share = Math.min(1, counts.bytes / this.#pages.cached.hold(counts.bytes));
    while (counts.returned < share * this.#oldIds.length)
      this.#return(this.#oldIds[counts.returned++] as string);
    if (share === 1) this.#age();
  }

  delete(id: string): void {
    if (this.#mayHaveCopies) this.#eraseCopies();
    this.#tree.delete(placeOf(id));
    this.#changedOnce.delete(id);
    this.#empty(this.#counts.half, id, this.#young.get(id));
    this.#emptyOldSlot(id);
  }

  #putInSlot(id: string, row: Row, slot: Slot<Row> | undefined): void {
    const counts = this.#counts;
    counts.bytes += this.#format.heapBytesOf(row);
    if ((slot ?? this.#old.get(id))?.isPlaceEmpty !== true) this.#tree.set(placeOf(id), '');
    if (slot === undefined) {
      this.#emptyOldSlot(id);
      const added: Slot<Row> = { number: counts.slots++, row, isWritten: false, isPlaceEmpty: true };
      this.#young.set(id, added);
      // Otherwise the next save would block the thread for all new slots.
      this.#write(counts.half, id, added);
    } else {
      if (slot.row !== undefined) counts.bytes -= this.#format.heapBytesOf(slot.row);
      slot.isPlaceEmpty = true;
      slot.row = row;
      slot.isWritten = false;
    }
  }

  #busy(id: string): Row | undefined {
    return (this.#young.get(id) ?? this.#old.get(id))?.row;
  }

  #return(id: string): void {
    const slot = this.#old.get(id);
    if (slot?.row !== undefined) this.add(id, slot.row);
    this.#emptyOldSlot(id);
  }

  #emptyOldSlot(id: string): void {
    this.#empty(1 - this.#counts.half, id, this.#old.get(id));
  }

  #empty(half: number, id: string, slot: Slot<Row> | undefined): void {
    if (slot?.row === undefined) return;
    slot.row = undefined;
    slot.isPlaceEmpty = false;
    this.#write(half, id, slot);
  }

  /** The pages may come from release 0.4.0, which leaves rows in the slots that it no longer needs. */
  #eraseCopies(): void {
    const { half, slots, returned } = this.#counts;
    this.#mayHaveCopies = false;
    for (const [at, id] of this.#oldIds.entries())
      if (at < returned || this.#young.has(id)) this.#emptyOldSlot(id);
    for (const [key, bytes] of this.#tree.range(slotKey(half, slots), slotKey(half + 1, 0)))
      if (bytes.indexOf(beyond) < bytes.length - 1) this.#tree.delete(key);
    // A slot that it has deleted or reused may have held a row that is still current.
    this.#tree.eraseRemains(area.busy, area.busy + beyond);
  }

  #age(): void {
    const { half, slots } = this.#counts;
    this.#flush();
    for (const [key] of this.#tree.range(slotKey(half, slots), slotKey(half + 1, 0))) this.#tree.delete(key);
    [this.#old, this.#young] = [this.#young, new Map()];
    this.#changedOnce.clear();
    this.#oldIds = [...this.#old.keys()].sort();
    Object.assign(this.#counts, { half: 1 - half, slots: 0, bytes: 0, returned: 0 });
  }

  #flush(): void {
    for (const [id, slot] of this.#young) if (!slot.isWritten) this.#write(this.#counts.half, id, slot);
  }

  #write(half: number, id: string, slot: Slot<Row>): void {
    const bytes = slot.row === undefined ? '' : this.#format.encode(slot.row);
    this.#tree.set(slotKey(half, slot.number), textKey(id) + beyond + bytes);
    slot.isWritten = true;
  }

  #load(half: number, end: number): Map<string, Slot<Row>> {
    const slots = new Map<string, Slot<Row>>();
    for (const [, bytes] of this.#tree.range(slotKey(half, 0), slotKey(half, end))) {
      const rowAt = bytes.indexOf(beyond) + 1;
      const row = rowAt === bytes.length ? undefined : this.#format.decode(bytes.slice(rowAt));
      slots.set(textOf(bytes.slice(0, rowAt - 1)), {
        number: slots.size,
        row,
        isWritten: true,
        isPlaceEmpty: false,
      });
    }
    return slots;
  }
}

function placeOf(id: string): Bytes {
  return area.actor + textKey(id);
}

function slotKey(half: number, number: number): Bytes {
  return area.busy + half + u32(number);
}
