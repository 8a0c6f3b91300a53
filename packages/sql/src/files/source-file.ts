/** Reads an ordinary SQLite file, on an engine of its own. */
import { closeSync, fstatSync, openSync, readSync, realpathSync, statSync } from 'node:fs';
import type { PageStore } from '@quorate/consensus/state/pages/page-store';
import { CodedError, invariant } from '@quorate/core';
import { Connection } from '../engine/connection.ts';
import { Engine } from '../engine/engine.ts';
import type { StoredValue } from '../engine/values.ts';

/** Offsets in the header of the file. */
const header = { pageBytes: 16, journalVersions: 18, encoding: 56, end: 100 } as const;

export function notImportable(path: string, why: string): CodedError {
  return new CodedError('ERR_FOREIGN_DATA', `${path} cannot be imported: ${why}`, { path });
}

export class SourceFile implements PageStore, Disposable {
  readonly path: string;
  readonly pageBytes: number;
  readonly count: number;
  readonly #descriptor: number;
  readonly #changedAtMs: number;
  readonly #page: Buffer;
  readonly #connection: Connection;

  constructor(path: string) {
    this.path = path;
    this.#descriptor = openSync(path, 'r');
    try {
      const { size, mtimeMs } = fstatSync(this.#descriptor);
      this.#changedAtMs = mtimeMs;
      this.requireUnchanged();
      this.pageBytes = this.#readPageBytes();
      this.count = size / this.pageBytes;
      if (!Number.isInteger(this.count)) throw notImportable(path, 'it is truncated');
      this.#page = Buffer.alloc(this.pageBytes);
      this.#connection = new Connection(new Engine(), this);
    } catch (error) {
      closeSync(this.#descriptor);
      throw error;
    }
  }

  rows<Row extends StoredValue[] = StoredValue[]>(text: string, ...values: string[]): Iterable<Row> {
    return this.#connection.scan(text, values) as Iterable<Row>;
  }

  /** The file is read without SQLite's locks and journals. @throws CodedError ERR_FOREIGN_DATA */
  requireUnchanged(): void {
    const hasJournal = ['-wal', '-journal'].some(
      (suffix) => statSync(realpathSync(this.path) + suffix, { throwIfNoEntry: false })?.size,
    );
    if (!hasJournal && fstatSync(this.#descriptor).mtimeMs === this.#changedAtMs) return;
    throw notImportable(
      this.path,
      'it is in use, or was not closed. Import a copy, made with ".backup" of sqlite3',
    );
  }

  read(number: number): Uint8Array {
    readSync(this.#descriptor, this.#page, 0, this.pageBytes, number * this.pageBytes);
    // This turns WAL mode off, for which SQLite would open a second file.
    return number === 0 ? this.#page.fill(1, header.journalVersions, header.journalVersions + 2) : this.#page;
  }

  write(): void {
    invariant(false, 'an import only reads its file');
  }

  [Symbol.dispose](): void {
    closeSync(this.#descriptor);
  }

  #readPageBytes(): number {
    const bytes = Buffer.alloc(header.end);
    readSync(this.#descriptor, bytes, 0, header.end, 0);
    if (!bytes.toString('latin1').startsWith('SQLite format 3\0'))
      throw notImportable(this.path, 'it is not an SQLite database');
    if (bytes.readUInt32BE(header.encoding) > 1)
      throw notImportable(
        this.path,
        'its text is in UTF-16. Convert it with: sqlite3 OLD .dump | sqlite3 NEW',
      );
    const pageBytes = bytes.readUInt16BE(header.pageBytes);
    return pageBytes === 1 ? 65_536 : pageBytes;
  }
}
