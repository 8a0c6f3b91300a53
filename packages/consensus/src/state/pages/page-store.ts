/** Everything that the engine needs of storage. It uses no journal file and no scratch file. */

/** Of a database that the engine creates. */
export const pageBytes = 4_096;
/** So many bytes at the end of each page belong to the store, for a checksum. SQLite ignores what they hold. */
export const reservedBytes = 8;

/**
 * Pages are numbered from 0, and their count never shrinks. Only the engine may change what a page holds, because it
 * caches them. Anything that a method throws is a fault of this node, and never the outcome of a statement.
 */
export interface PageStore {
  readonly pageBytes: number;
  readonly count: number;
  /** The result has to stay valid only until the next call. */
  read(number: number): Uint8Array;
  /**
   * Must copy `bytes`. It is called only while a transaction commits, so a write is never taken back. `number` may be
   * beyond `count`, and the pages in between then hold zeros.
   */
  write(number: number, bytes: Uint8Array): void;
}

/** Bounds what the commands of one log entry hold in memory. */
export interface PageBudget {
  readonly pages: Set<number>;
  resultBytes: number;
  written(page: number): void;
  admit<T>(command: () => T): T;
}

/** Returns the pages that hold no data, each with the number of bytes at its start that are still needed. */
export type FindFreePages = (read: (number: number) => Buffer) => ReadonlyMap<number, number>;
