/**
 * What one command or query may use. These numbers decide which commands fail, so they are part of the stored format: with
 * others, an old log would replay to another state.
 */
import { SqlError } from './sql-error.ts';

const mebibyte = 2 ** 20;

export interface Budget {
  /** Roughly in WebAssembly instructions. */
  readonly work: number;
  /** For sorts, changed pages and their journal together. */
  readonly memoryBytes: number;
  readonly stackBytes: number;
}

const stackBytes = 400_000;

export const budgets = {
  /** For the first attempt. It is so far below `call` that whatever fits would also fit there, with empty caches. */
  cached: { work: 125e6, memoryBytes: 48 * mebibyte, stackBytes: stackBytes / 8 },
  call: { work: 1e9, memoryBytes: 128 * mebibyte, stackBytes },
  /** An upgrade blocks all nodes at once, so it has to end well within the default time of a lease. */
  upgradeTrial: { work: 5e9, memoryBytes: 512 * mebibyte, stackBytes },
  /** For what must not fail, such as a rollback, or an upgrade that has passed its trial. */
  ample: { work: 2 ** 52, memoryBytes: 2_047 * mebibyte, stackBytes: 1.2 * stackBytes },
} as const satisfies Record<string, Budget>;

/** The work that is charged for what happens outside WebAssembly. */
export const costs = {
  statement: 5_000,
  pageRead: 15_000,
  seek: 85_000,
  callback: 500,
  value: 500,
  byte: 8,
} as const;

/** A read that is not within so many pages after the last one costs a seek, because it may have to wait for the disk. */
export const readAheadPages = 32;

export const textBytesMax = mebibyte;
export const valueBytesMax = 16 * mebibyte;
export const resultBytesMax = 16 * mebibyte;
/** A connection parses the whole schema when it opens, which no budget covers. */
export const schemaBytesMax = mebibyte;

/** For the commands of one entry together. Small results do not count, and never fail. */
export const entryLimits = {
  changedBytes: 256 * mebibyte,
  resultBytes: 20 * mebibyte,
  smallResultBytes: 1_024,
} as const;

export type Limit = 'concurrency' | 'work' | 'memory' | 'nesting' | 'result' | 'schema';

export function limitExceeded(limit: Limit, { work, memoryBytes }: Budget = budgets.call): SqlError {
  const lines: Record<Limit, string> = {
    concurrency: `of ${entryLimits.changedBytes / mebibyte} MiB of changes and ${entryLimits.resultBytes / mebibyte} MiB of results for commands that are sent together: retry it, and await each large command before the next`,
    work: `of ${work / 1e6} million instructions: use an index, or handle fewer rows in each call`,
    memory: `of ${memoryBytes / mebibyte} MiB: sort or change fewer rows in each call`,
    nesting: 'for expressions, views and triggers: simplify the statement',
    result: `of ${resultBytesMax / mebibyte} MiB: return fewer rows in each call`,
    schema: `of ${schemaBytesMax / mebibyte} MiB of definitions: drop tables, indexes, views or triggers`,
  };
  return new SqlError('SQLITE_LIMIT', `the call exceeds SQL's ${limit} limit ${lines[limit]}`, { limit });
}
