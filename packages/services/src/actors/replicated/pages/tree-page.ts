/**
 * One leaf or branch of a `Tree`. This is a stored format. The offsets are in the order of the keys.
 *
 * ```text
 * page: | kind u16 | count u16 | lowest cell u16 | used bytes u16 | offsets u16 … | free | cells | 8 bytes of `Pages` |
 * cell: | key length u16 | value length u16, with `spilled` | key | value |
 * ```
 *
 * The u16 are little-endian, and the u32 big-endian. A value in a branch is the u32 number of a child. A spilled value
 * is its u32 length, the u32 number of the first page with its rest, and its beginning.
 */
import type { Bytes } from './bytes.ts';

export const pageKind = { leaf: 1, branch: 2 } as const;
export const pageEnd = 4_088;
const [countAt, lowestAt, usedAt, offsetsAt] = [2, 4, 6, 8];
export const capacity = pageEnd - offsetsAt;
/** The offset and the two lengths. */
export const framingBytes = 6;
/** Marks a value that continues in other pages. */
export const spilled = 0x8000;

export type Cell = readonly [key: Bytes, value: Bytes, flag: number];

const scratch = Buffer.alloc(pageEnd);

function u16(page: Buffer, at: number): number {
  return (page[at] as number) | ((page[at + 1] as number) << 8);
}

function setU16(page: Buffer, at: number, value: number): void {
  page[at] = value;
  page[at + 1] = value >>> 8;
}

export const countOf = (page: Buffer): number => u16(page, countAt);
export const usedBytesOf = (page: Buffer): number => u16(page, usedAt);
export const bytesOfCell = (cell: Cell): number => framingBytes + cell[0].length + cell[1].length;
const offsetOf = (page: Buffer, slot: number): number => u16(page, offsetsAt + 2 * slot);
const lengthAt = (page: Buffer, at: number): number => 4 + u16(page, at) + (u16(page, at + 2) & ~spilled);

export function keyAt(page: Buffer, slot: number): Bytes {
  const at = offsetOf(page, slot);
  return page.toString('latin1', at + 4, at + 4 + u16(page, at));
}

export function valueAt(page: Buffer, slot: number): Bytes {
  const at = offsetOf(page, slot);
  return page.toString('latin1', at + 4 + u16(page, at), at + lengthAt(page, at));
}

export function flagAt(page: Buffer, slot: number): number {
  return u16(page, offsetOf(page, slot) + 2) & spilled;
}

export function childAt(page: Buffer, slot: number): number {
  const at = offsetOf(page, slot);
  return page.readUInt32BE(at + 4 + u16(page, at));
}

export function cellsOf(page: Buffer, from = 0, to = countOf(page)): Cell[] {
  const cells: Cell[] = [];
  for (let slot = from; slot < to; slot++)
    cells.push([keyAt(page, slot), valueAt(page, slot), flagAt(page, slot)]);
  return cells;
}

/** Whether this cell was the last to be inserted. */
export function isNewest(page: Buffer, slot: number): boolean {
  return slot >= 0 && offsetOf(page, slot) === u16(page, lowestAt);
}

/** The slot of the key, or the complement of the slot that it would get. */
export function search(page: Buffer, key: Bytes): number {
  let low = 0;
  for (let high = countOf(page); low < high; ) {
    const middle = (low + high) >>> 1;
    const at = offsetOf(page, middle);
    const length = u16(page, at);
    let order = 0;
    for (let i = 0, end = Math.min(length, key.length); i < end && order === 0; i++)
      order = (page[at + 4 + i] as number) - key.charCodeAt(i);
    order ||= length - key.length;
    if (order === 0) return middle;
    if (order < 0) low = middle + 1;
    else high = middle;
  }
  return ~low;
}

export function fill(page: Buffer, kind: number, cells: readonly Cell[]): void {
  page.fill(0, 0, pageEnd);
  page[0] = kind;
  setU16(page, lowestAt, pageEnd);
  for (const [slot, cell] of cells.entries()) insert(page, slot, cell);
}

/** @returns false if the page lacks room */
export function insert(page: Buffer, slot: number, cell: Cell): boolean {
  const { 0: key, 1: value, 2: flag } = cell;
  const bytes = bytesOfCell(cell);
  const count = countOf(page);
  if (usedBytesOf(page) + bytes > capacity) return false;
  if (u16(page, lowestAt) - bytes < offsetsAt + 2 * count) compact(page);
  const at = u16(page, lowestAt) - bytes + 2;
  setU16(page, at, key.length);
  setU16(page, at + 2, value.length | flag);
  page.write(key + value, at + 4, 'latin1');
  page.copyWithin(offsetsAt + 2 * slot + 2, offsetsAt + 2 * slot, offsetsAt + 2 * count);
  setU16(page, offsetsAt + 2 * slot, at);
  setU16(page, countAt, count + 1);
  setU16(page, lowestAt, at);
  setU16(page, usedAt, usedBytesOf(page) + bytes);
  return true;
}

/** @returns false if the value has another length */
export function overwrite(page: Buffer, slot: number, { 0: key, 1: value, 2: flag }: Cell): boolean {
  const at = offsetOf(page, slot);
  if (u16(page, at + 2) !== (value.length | flag)) return false;
  page.write(value, at + 4 + key.length, 'latin1');
  eraseFreeSpace(page);
  return true;
}

export function remove(page: Buffer, slot: number): void {
  const count = countOf(page);
  const at = offsetOf(page, slot);
  const length = lengthAt(page, at);
  page.fill(0, at, at + length);
  setU16(page, usedAt, usedBytesOf(page) - 2 - length);
  page.copyWithin(offsetsAt + 2 * slot, offsetsAt + 2 * slot + 2, offsetsAt + 2 * count);
  setU16(page, countAt, count - 1);
  eraseFreeSpace(page);
}

/** Backups copy whole pages, and `compact`, also that of release 0.4.0, leaves copies of cells in the free space. */
function eraseFreeSpace(page: Buffer): void {
  page.fill(0, offsetsAt + 2 * countOf(page), u16(page, lowestAt));
}

/** A copy with zeros around the cells, which stay where they are. Undefined if it would be the same. */
export function withoutRemains(page: Buffer): Buffer | undefined {
  const clean = Buffer.from(page).fill(0, offsetsAt + 2 * countOf(page), pageEnd);
  for (let slot = 0; slot < countOf(page); slot++) {
    const at = offsetOf(page, slot);
    page.copy(clean, at, at, at + lengthAt(page, at));
  }
  return clean.equals(page) ? undefined : clean;
}

function compact(page: Buffer): void {
  page.copy(scratch);
  let lowest = pageEnd;
  for (let slot = 0; slot < countOf(page); slot++) {
    const at = offsetOf(scratch, slot);
    const length = lengthAt(scratch, at);
    lowest -= length;
    scratch.copy(page, lowest, at, at + length);
    setU16(page, offsetsAt + 2 * slot, lowest);
  }
  setU16(page, lowestAt, lowest);
}
