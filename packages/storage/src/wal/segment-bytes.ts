/**
 * Reads a segment file piece by piece, so that it never has to be in memory as a whole.
 *
 * The code that reads is a generator which asks for ranges. So the same code works on a buffer, synchronously, and on a
 * disk.
 */
import type { File } from '../disk/file-system.ts';

/** Bytes [from, to) of a file. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

/** Yields ranges of the file and gets their bytes, which are valid until it yields again. */
export type Reading<T> = Generator<Range, T, Uint8Array>;

/** Size of a read, unless a longer range is needed at once. */
export const pieceBytes = 1024 * 1024;

/** A part of the file. The byte at `position` is at `position - from` in `bytes`. */
export interface Part {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  readonly from: number;
}

export class SegmentBytes {
  readonly sizeBytes: number;
  #part: Part = partOf(new Uint8Array(), 0);

  constructor(sizeBytes: number) {
    this.sizeBytes = sizeBytes;
  }

  /** A part that contains [from, to), as far as the file goes, and more if it is already there. */
  *cover({ from, to }: Range): Reading<Part> {
    const end = Math.min(to, this.sizeBytes);
    const { from: begin, bytes } = this.#part;
    if (from < begin || end > begin + bytes.byteLength) {
      const wanted = { from, to: Math.min(Math.max(to, from + pieceBytes), this.sizeBytes) };
      this.#part = partOf(yield wanted, from);
    }
    return this.#part;
  }
}

function partOf(bytes: Uint8Array, from: number): Part {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength), from };
}

/** Runs a reading on a file in memory. */
export function readFrom<T>(bytes: Uint8Array, reading: Reading<T>): T {
  let step = reading.next();
  while (step.done !== true) step = reading.next(bytes.subarray(step.value.from, step.value.to));
  return step.value;
}

/** Runs a reading on a file on disk. Its buffer is as large as the largest part. */
export async function readFromFile<T>(file: File, reading: Reading<T>): Promise<T> {
  let memory = new Uint8Array();
  let step = reading.next();
  while (step.done !== true) {
    const { from, to } = step.value;
    if (memory.byteLength < to - from) memory = new Uint8Array(to - from);
    const bytes = memory.subarray(0, to - from);
    const taken = await file.read(bytes, from);
    step = reading.next(bytes.fill(0, taken));
  }
  return step.value;
}
