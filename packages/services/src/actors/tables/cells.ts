/** Converts the values of fields to JSON that PostgreSQL can certainly cast to the type of a column, without any loss. */
import { types } from 'node:util';
import { packState, unpackState } from '../packed-state.ts';

/** What a field may hold for each SQL type, besides null and undefined. */
export interface ColumnValues {
  text: string;
  boolean: boolean;
  integer: number | bigint;
  bigint: number | bigint;
  numeric: number | bigint | string;
  float8: number;
  date: string;
  timestamptz: Date | number | string;
  jsonb: unknown;
}

/** The SQL type of a column in the option `table` of {@link defineDurableActor}. */
export type ColumnType = keyof ColumnValues;

/** Undefined stands for a value that does not fit. */
export type Cell = string | undefined;

const dayPattern = /^(?!0000)\d{4}-\d\d-\d\d$/;
/** Without a zone, a text would mean another time on each machine. */
const timePattern = /^(.{10})T([01]\d|2[0-3]):[0-5]\d(:[0-5]\d(\.\d{1,6})?)?(Z|[+-](0\d|1[0-5]):[0-5]\d)$/;
const decimalPattern = /^-?\d{1,1000}(\.\d{1,1000})?$/;

/** `Date` turns February 30 into a day of March. */
function isDay(text: string): boolean {
  return dayPattern.test(text) && new Date(text).toJSON()?.startsWith(text) === true;
}

function wholeBelow(limit: bigint): (value: unknown) => Cell {
  return (value) =>
    (typeof value === 'bigint' || Number.isSafeInteger(value)) &&
    (value as bigint) >= -limit &&
    (value as bigint) < limit
      ? String(value)
      : undefined;
}

function decimalOf(value: unknown): Cell {
  const isExact = (typeof value === 'string' || typeof value === 'bigint') && decimalPattern.test(`${value}`);
  return isExact || typeof value === 'number' ? `"${value}"` : undefined;
}

function timeOf(value: unknown): Cell {
  if (typeof value === 'string') return isDay(timePattern.exec(value)?.[1] ?? '') ? `"${value}"` : undefined;
  return Number.isInteger(value) || types.isDate(value)
    ? timeOf(new Date(value as Date).toJSON())
    : undefined;
}

/** PostgreSQL has neither U+0000 nor lone surrogates. The last branch passes over an escaped backslash. */
function textOf(text: string): string {
  const json = JSON.stringify(text);
  if (!json.includes('\\u')) return json;
  return json.replace(/\\(?:u0000|ud[89a-f]..|(.))/g, (found, other) => (other ? found : '\ufffd'));
}

function joined(cells: readonly Cell[], open: string, close: string): Cell {
  return cells.includes(undefined) ? undefined : open + cells.join(',') + close;
}

function jsonOf(value: unknown, isStored = false): Cell {
  if (value === null || value === undefined) return 'null';
  if (typeof value === 'string') return textOf(value);
  if (typeof value === 'boolean' || Number.isFinite(value)) return String(value);
  if (typeof value === 'bigint') return decimalOf(value)?.slice(1, -1);
  if (typeof value !== 'object') return undefined;
  if (types.isDate(value)) return timeOf(value);
  if (types.isUint8Array(value)) return `"${Buffer.from(value).toString('base64')}"`;
  if (Array.isArray(value) || types.isSet(value) || types.isMap(value))
    return joined(
      Array.from(value as Iterable<unknown>, (item) => jsonOf(item)),
      '[',
      ']',
    );
  // A later read gets what the state's encoding makes of an instance of a class.
  if (![Object.prototype, null].includes(Object.getPrototypeOf(value)))
    return isStored ? undefined : jsonOf(unpackState(packState(value)), true);
  const members = Object.entries(value).flatMap(([key, item]) => {
    const cell = jsonOf(item);
    return item === undefined ? [] : [cell && `${textOf(key)}:${cell}`];
  });
  return joined(members, '{', '}');
}

/** For each type its converter, and what that accepts. */
export const converters: Record<ColumnType, readonly [(value: unknown) => Cell, string]> = {
  text: [(value) => (typeof value === 'string' ? textOf(value) : undefined), 'a string'],
  boolean: [(value) => (typeof value === 'boolean' ? String(value) : undefined), 'true or false'],
  integer: [wholeBelow(2n ** 31n), 'a whole number from -2^31 to 2^31 - 1'],
  bigint: [wholeBelow(2n ** 63n), 'a safe integer, or a bigint from -2^63 to 2^63 - 1'],
  numeric: [decimalOf, "a number, a bigint, or a string such as '19.99'"],
  float8: [(value) => (typeof value === 'number' ? `"${value}"` : undefined), 'a number'],
  date: [
    (value) => (typeof value === 'string' && isDay(value) ? `"${value}"` : undefined),
    "a day such as '2030-01-31'",
  ],
  timestamptz: [timeOf, "a Date, whole milliseconds since 1970, or a string such as '2030-01-31T12:00:00Z'"],
  jsonb: [jsonOf, 'JSON, which may hold dates, bigints, bytes, sets and maps'],
};

/** An empty string is the usual default of a day or an amount that is not set yet. */
export function cellOf(type: ColumnType, value: unknown): Cell {
  const isUnset =
    value === null || value === undefined || (value === '' && type !== 'text' && type !== 'jsonb');
  return isUnset ? 'null' : converters[type][0](value);
}
