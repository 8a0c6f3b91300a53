/**
 * Removes large files for the disk thread: the name at once, and the content a little at a time.
 *
 * Freeing the blocks of a gigabyte can take a second, and the syncs of the log would wait for it. If the thread or the
 * process ends meanwhile, the system frees the rest.
 */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { rulesOf } from './platform.ts';

/** Above the default size of a segment: a busy log removes those too often to wait. */
const largeBytesMin = 128 * 1024 * 1024;
const stepBytes = 1024 * 1024;
/** A step is made after so long without a call, or after so many calls. */
const idleMs = 5;
const callsPerStep = 16;

export class GradualRemoval {
  /** The descriptors that the users of the disk have open. */
  readonly openDescriptors = new Set<number>();
  /** At most one, so that room is not freed more slowly than it is taken. */
  #file: { readonly descriptor: number; sizeBytes: number } | undefined;
  #calls = 0;

  /** How long the thread may sleep before it calls `step`. */
  get sleepMsMax(): number {
    return this.#file === undefined ? Number.POSITIVE_INFINITY : idleMs;
  }

  /** Throws what `unlink` and the sync of the directory throw. */
  remove(path: string): void {
    const descriptor = rulesOf().removesOpenFiles ? openIfLarge(path) : undefined;
    let isKept = false;
    try {
      fs.unlinkSync(path);
      if (descriptor === undefined) return;
      const { nlink, ino, size } = fs.fstatSync(descriptor);
      // Whoever has another name for the file, or still reads it, needs its content.
      if (nlink > 0 || [...this.openDescriptors].some((open) => fs.fstatSync(open).ino === ino)) return;
      // Otherwise a power failure could bring the name back with a part of the content.
      if (!syncDirectory(dirname(path))) return;
      this.#finish();
      this.#file = { descriptor, sizeBytes: size };
      isKept = true;
    } finally {
      if (descriptor !== undefined && !isKept) fs.closeSync(descriptor);
    }
  }

  /** The thread has answered a call. */
  answered(): void {
    if (this.#file !== undefined && ++this.#calls >= callsPerStep) this.step();
  }

  /** Frees a part, if anything is left. */
  step(): void {
    const file = this.#file;
    if (file === undefined) return;
    this.#calls = 0;
    file.sizeBytes = Math.max(0, file.sizeBytes - stepBytes);
    try {
      fs.ftruncateSync(file.descriptor, file.sizeBytes);
    } catch {
      // Closing frees all of it.
      file.sizeBytes = 0;
    }
    if (file.sizeBytes === 0) this.#finish();
  }

  #finish(): void {
    const file = this.#file;
    this.#file = undefined;
    try {
      if (file !== undefined) fs.closeSync(file.descriptor);
    } catch {
      // The descriptor is released nevertheless, and the content was not needed.
    }
  }
}

/** Undefined also if it cannot be opened: it is then removed in one piece, which reports what is wrong. */
function openIfLarge(path: string): number | undefined {
  try {
    const stats = fs.lstatSync(path);
    return stats.isFile() && stats.size >= largeBytesMin ? fs.openSync(path, 'r+') : undefined;
  } catch {
    return undefined;
  }
}

/** @returns false if no descriptor is free. The file is then freed in one piece, which needs no sync. */
function syncDirectory(directory: string): boolean {
  let descriptor: number;
  try {
    descriptor = fs.openSync(directory, rulesOf().directoryFlags);
  } catch (error) {
    if (['EMFILE', 'ENFILE'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
  try {
    fs.fsyncSync(descriptor);
    return true;
  } finally {
    fs.closeSync(descriptor);
  }
}
