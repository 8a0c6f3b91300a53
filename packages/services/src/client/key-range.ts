/** Turns the options of a list into the queries for its pages. */
import { checkFlag, checkName, checkWhole } from '../format/limits.ts';
import type { EntryRow, Page, Query, ReadRange } from '../format/message.ts';

/** Selects and orders the keys of a list. `start`, `end` and `after` are whole keys, including the prefix. */
export interface RangeOptions {
  /** The lowest key to include, in either direction. */
  readonly start?: string | undefined;
  /** The lowest key above the range, in either direction. It is not included. */
  readonly end?: string | undefined;
  /** Continues after this key, in the direction of the list. Pass the last key of the previous page. */
  readonly after?: string | undefined;
  /** The maximum number of entries. */
  readonly limit?: number | undefined;
  /** Lists from the highest key to the lowest. */
  readonly reverse?: boolean | undefined;
  /** Does not fetch the values. The entries have no `value`. */
  readonly keysOnly?: boolean | undefined;
}

export const rangeOptionNames = ['start', 'end', 'after', 'limit', 'reverse', 'keysOnly'] as const;

/** The keys with the prefix in [`from`, `to`). Null means unbounded. */
export interface KeyRange {
  readonly prefix: string;
  readonly from: string | null;
  readonly to: string | null;
  readonly isReverse: boolean;
  readonly keysOnly: boolean;
  /** Infinite for none. */
  readonly limit: number;
}

/** @throws CodedError ERR_OPTION_INVALID */
export function rangeOf(prefix: string, options: RangeOptions): KeyRange {
  const { start, end, after, limit, reverse: isReverse = false, keysOnly = false } = options;
  checkName('prefix', prefix, 0);
  for (const name of ['start', 'end', 'after'] as const)
    if (options[name] !== undefined) checkName(name, options[name], 0);
  if (limit !== undefined) checkWhole('limit', limit, 0);
  checkFlag('reverse', isReverse);
  checkFlag('keysOnly', keysOnly);
  const range = {
    prefix,
    from: start ?? null,
    to: end ?? null,
    isReverse,
    keysOnly,
    limit: limit ?? Infinity,
  };
  return restOf(range, after ?? null);
}

/** The part that follows `after` in the direction of the list. */
export function restOf(range: KeyRange, after: string | null): KeyRange {
  if (after === null) return range;
  const { from, to } = range;
  if (range.isReverse) return to !== null && to < after ? range : { ...range, to: after };
  return from !== null && from > after ? range : { ...range, from: `${after}\0` };
}

/** The part up to and including `through`, in the direction of the list. */
export function partOf(range: KeyRange, through: string | null): KeyRange {
  if (through === null) return range;
  return range.isReverse ? { ...range, from: through } : { ...range, to: `${through}\0` };
}

export function isInRange(key: string, { prefix, from, to }: KeyRange): boolean {
  return key.startsWith(prefix) && (from === null || key >= from) && (to === null || key < to);
}

/** @param limit how many entries are still wanted */
export function pageQueryOf(
  range: KeyRange,
  after: string | null,
  limit: number,
  ignoresLocks: boolean,
  divisor: number,
): Query {
  if (isWholePrefix(range)) return ['list', range.prefix, after, ignoresLocks, divisor, true];
  const { prefix, from, to, isReverse, keysOnly } = restOf(range, after);
  const scan = [prefix, from, to, isReverse, keysOnly, limit === Infinity ? null : limit] as const;
  return ['scan', scan, ignoresLocks, divisor];
}

/** What a transaction has read with this page. */
export function readRangeOf(range: KeyRange, after: string | null, page: Page<EntryRow>): ReadRange {
  const { rows, hasMore, revision } = page;
  const through = hasMore ? (page.through ?? (rows.at(-1) as EntryRow)[0]) : null;
  if (isWholePrefix(range)) return [range.prefix, after, through, rows.length, revision];
  const { prefix, from, to } = partOf(restOf(range, after), through);
  return [prefix, from, to, rows.length, revision, true];
}

/** Such a list needs only version 1 of the services, so it also works during a rolling upgrade. */
function isWholePrefix({ from, to, isReverse, keysOnly, limit }: KeyRange): boolean {
  return from === null && to === null && !isReverse && !keysOnly && limit === Infinity;
}
