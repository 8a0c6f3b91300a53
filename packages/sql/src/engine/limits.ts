/**
 * What one command or query may use. These numbers decide which commands fail, so they are part of the stored format: with
 * others, an old log would replay to another state.
 */
import { optionInvalid } from '@quorate/core';
import { checkWhole } from '@quorate/core/internal';
import { SqlError } from './sql-error.ts';

const mebibyte = 2 ** 20;

/** Whether SQL follows the rules that docs/internals/formats.md lists for level 4. */
export function revisesSql(level = 1): boolean {
  return level >= 4;
}

/** Whether `sql` of an app's state machine rejects a list that would give `$2` another value than the second. */
export function checksNumberedNames(level = 1): boolean {
  return level >= 6;
}

/** Whether SQLite overwrites deleted rows in the pages that stay in use. That counts as work. */
export function erasesDeletedRows(level = 1): boolean {
  return level >= 6;
}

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
  /** For work that no caller can divide or give limits: `wake`, `countFrom` and the merges of FTS5. */
  indivisible: { work: 100e9, memoryBytes: 512 * mebibyte, stackBytes },
  /** For what must not fail, such as a rollback, or an upgrade that has passed its trial. */
  ample: { work: 2 ** 52, memoryBytes: 2_047 * mebibyte, stackBytes: 1.2 * stackBytes },
} as const satisfies Record<string, Budget>;

/** Higher limits for one command, such as a migration. The command carries them, so all replicas use the same. */
export interface SqlLimits {
  /**
   * Billions of instructions, from 1 (the default) to 100. Each billion delays a `Database` for about a quarter of a
   * second. With `defineSqlMachine` it blocks the nodes, so a long command causes elections and can end leases.
   */
  readonly work?: number;
  /** For sorts and changed pages, from 128 (the default) to 2,000. Every node needs up to twice as much free memory. */
  readonly memoryMiB?: number;
}

export const workMax = 100;
/** No limit can be lowered, because the first attempt of a call relies on its margin. */
const ranges = { work: [1, workMax], memoryMiB: [128, 2_000] } as const;

/** @throws CodedError ERR_OPTION_INVALID */
export function budgetOf(limits: SqlLimits | undefined): Budget {
  if (limits === undefined || (limits?.constructor === Object && Object.keys(limits).length === 0))
    return budgets.call;
  if (
    typeof limits !== 'object' ||
    limits === null ||
    Object.keys(limits).some((name) => !Object.hasOwn(ranges, name))
  )
    throw optionInvalid('limits', limits, 'an object with work, memoryMiB or both');
  const checked = (name: keyof SqlLimits): number => {
    const [min, max] = ranges[name];
    const { [name]: value = min } = limits;
    return checkWhole(`limits.${name}`, value, min, max);
  };
  return { work: 1e9 * checked('work'), memoryBytes: mebibyte * checked('memoryMiB'), stackBytes };
}

/** For all writes of a transaction together. Its commit gets more memory than its draft, so that it does not fail late. */
export function limitsOfTransaction({ memoryMiB = ranges.memoryMiB[0] }: SqlLimits): SqlLimits {
  return { work: workMax, memoryMiB: Math.min(ranges.memoryMiB[1], memoryMiB + ranges.memoryMiB[0]) };
}

/** The work that is charged for what happens outside WebAssembly. */
export const costs = {
  statement: 5_000,
  pageRead: 15_000,
  seek: 85_000,
  callback: 500,
  value: 500,
  byte: 8,
} as const;

/** One call into FTS5 is charged at most this, while `budgets.indivisible` covers the rest. */
export const fullTextWorkMax = 50e6;
/** The pause after a failed `wake` doubles with each failure. One that reaches a limit has blocked its node for long. */
export const wakePausesMs = { first: 100, afterLimit: 60_000, max: 600_000 } as const;

/** A read that is not within so many pages after the last one costs a seek, because it may have to wait for the disk. */
export const readAheadPages = 32;

/** SQLite's own limit. It is checked first, because the length at which spreading overflows the stack is not fixed. */
export const valuesMax = 32_766;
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
  const raise = (name: keyof SqlLimits): string =>
    `A command, such as a migration, can raise it with limits.${name}, up to ${ranges[name][1]}`;
  const lines: Record<Limit, string> = {
    concurrency: `of ${entryLimits.changedBytes / mebibyte} MiB of changes and ${entryLimits.resultBytes / mebibyte} MiB of results for commands that are sent together: retry it, and await each large command before the next`,
    work: `of ${work / 1e9} billion instructions: use an index, or handle fewer rows in each call. ${raise('work')}`,
    memory: `of ${memoryBytes / mebibyte} MiB: sort or change fewer rows in each call. ${raise('memoryMiB')}`,
    nesting: 'for expressions, views and triggers: simplify the statement',
    result: `of ${resultBytesMax / mebibyte} MiB: return fewer rows in each call`,
    schema: `of ${schemaBytesMax / mebibyte} MiB of definitions: drop tables, indexes, views or triggers`,
  };
  return new SqlError('SQLITE_LIMIT', `the call exceeds SQL's ${limit} limit ${lines[limit]}`, { limit });
}
