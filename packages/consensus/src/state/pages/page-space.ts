/** The free space that the databases of one node share. */
import { CodedError } from '@quorate/core';
import type { DiskSpace, FileSystem } from '@quorate/storage';
import { knownSpace, marginBytesOf } from '@quorate/storage/internal';

/** One copy and a margin for the log. A small database fits even if files have taken everything up to the margin. */
export function transferBytesOf(sizeBytes: number, space: DiskSpace): number {
  return sizeBytes + Math.min(sizeBytes, marginBytesOf(space));
}

export function mebibytes(bytes: number): string {
  return `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}

/** The overwritten pages that an image keeps in a scratch file. */
export interface PageCopy {
  /** Whether it is for a peer or a backup, and not for a caller's statement. */
  readonly protectsData: boolean;
  /** Removes the scratch file, and calls `PageSpace.forget`. */
  end(error: CodedError): Promise<void>;
}

/** In margins. A read ends before it would stop writes, and the image for a peer or a backup before it would stop the log. */
const marginsLeftBy = { read: 1.5, protection: 0.5 };

export class PageSpace {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  /** What each transfer in progress has yet to write. */
  readonly #reserved = new Map<object, number>();
  /** In the order in which they first needed room. */
  readonly #copies = new Set<PageCopy>();

  /** @param directory of the node */
  constructor(fileSystem: FileSystem, directory: string) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
  }

  get reservedBytes(): number {
    return [...this.#reserved.values()].reduce((sum, bytes) => sum + bytes, 0);
  }

  /** Sets space aside for the rest of a transfer, until `release`. @throws CodedError ERR_DISK_FULL */
  async reserve(transfer: object, sizeBytes: number, storedBytes: number): Promise<void> {
    const path = this.#directory;
    const space = await knownSpace(this.#fileSystem, path);
    if (space === undefined) return;
    this.release(transfer);
    const freeBytes = Math.max(0, space.freeBytes - this.reservedBytes);
    const neededBytes = transferBytesOf(sizeBytes, space) - storedBytes;
    if (freeBytes < neededBytes) {
      const line = `receiving the database needs ${mebibytes(neededBytes)} in ${path}, but only ${mebibytes(freeBytes)} are free. The transfer waits for room`;
      throw new CodedError('ERR_DISK_FULL', line, { path, freeBytes, neededBytes });
    }
    this.#reserved.set(transfer, sizeBytes - storedBytes);
  }

  release(transfer: object): void {
    this.#reserved.delete(transfer);
  }

  /** Ends copies until `copy` may grow by `bytes`, or has ended itself. Those of reads go first, and among them the oldest. */
  async makeRoom(copy: PageCopy, bytes: number): Promise<void> {
    const path = this.#directory;
    this.#copies.add(copy);
    for (;;) {
      const space = await knownSpace(this.#fileSystem, path);
      if (space === undefined || !this.#copies.has(copy)) return;
      const copies = [...this.#copies];
      const read = copies.find(({ protectsData }) => !protectsData);
      const freeBytes = Math.max(0, space.freeBytes - this.reservedBytes);
      const reservedBytes = marginBytesOf(space) * (read ? marginsLeftBy.read : marginsLeftBy.protection);
      if (freeBytes - bytes >= reservedBytes) return;
      const line = `no room in ${path} to keep an earlier state of the database while it changes: ${mebibytes(freeBytes)} are free, and the last ${mebibytes(reservedBytes)} are kept for writes. Read faster, or enlarge the disk`;
      const oldest = read ?? copies[0] ?? copy;
      await oldest.end(new CodedError('ERR_DISK_FULL', line, { path, freeBytes, reservedBytes }));
    }
  }

  /** Ends reads whose copies no longer grow, but hold room that other writes have come to need. */
  async restoreMargin(): Promise<void> {
    const newest = [...this.#copies].findLast(({ protectsData }) => !protectsData);
    if (newest !== undefined) await this.makeRoom(newest, 0);
  }

  forget(copy: PageCopy): void {
    this.#copies.delete(copy);
  }
}
