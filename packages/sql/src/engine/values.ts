/** The values that go into and come out of statements. */
import { types } from 'node:util';
import { crc32 } from 'node:zlib';
import { valueBytesMax } from './limits.ts';
import { SqlError } from './sql-error.ts';

/** A value in a row. An integer is a `bigint` only if a number cannot hold it exactly. */
export type SqlValue = null | number | bigint | string | Uint8Array;

/** A value for a `?` in a statement. A boolean is stored as 0 or 1. */
export type SqlParameter = SqlValue | boolean;

/** A value for each `:name`, `@name` or `$name` in a statement. A key needs no prefix, and other keys are ignored. */
export type SqlNamedValues =
  | Readonly<Record<string, SqlParameter>>
  // An interface has no index signature. This admits it, but no array or Date.
  | (object & { readonly [Symbol.iterator]?: never; readonly [Symbol.toPrimitive]?: never });

/** The values of a statement, by position or by name. */
export type SqlParameters = readonly SqlParameter[] | SqlNamedValues;

/** The text of a statement, followed by a value for each `?` in it. */
export type SqlStatement = readonly [text: string, ...values: SqlParameter[]];

/** A row, by the names of its columns. */
export type SqlRow = Record<string, SqlValue>;

/** The result of one statement. */
export interface SqlResult {
  readonly columns: string[];
  readonly rows: SqlValue[][];
  /** The rows that the statement itself has inserted, updated or deleted. */
  readonly changes: number;
  /** The rowid of the last row that this command has inserted, or 0. */
  readonly lastId: number | bigint;
}

export function objectsOf<Row = SqlRow>({ columns, rows }: SqlResult): Row[] {
  // Assignments are much faster, but an inherited name such as `__proto__` may have a setter or be frozen.
  if (columns.some((name) => name in Object.prototype))
    return rows.map((row) => Object.fromEntries(columns.map((name, at) => [name, row[at]])) as Row);
  return rows.map((row) => {
    const object: Record<string, unknown> = {};
    for (let at = 0; at < columns.length; at++) object[columns[at] as string] = row[at];
    return object as Row;
  });
}

const labelOf = (at: number | string) => (typeof at === 'number' ? at + 1 : at);

/** Bytes are copied, because the statement may run again after the app has changed them. @throws SqlError */
export function checkedValue(value: unknown, at: number | string): SqlValue {
  if (value === null || (typeof value === 'number' && !Number.isNaN(value))) return value;
  if (typeof value === 'boolean') return Number(value);
  if (typeof value === 'bigint' && BigInt.asIntN(64, value) === value) return narrowed(value);
  if (typeof value === 'string' || types.isUint8Array(value)) {
    if (value.length <= valueBytesMax) return typeof value === 'string' ? value : new Uint8Array(value);
    throw new SqlError(
      'SQLITE_TOOBIG',
      `value ${labelOf(at)} exceeds the limit of ${valueBytesMax / 2 ** 20} MiB`,
    );
  }
  const found = typeof value === 'number' ? 'NaN' : `of type ${types.isDate(value) ? 'Date' : typeof value}`;
  const allowed = 'null, a number, a bigint of 64 bits, a boolean, a string, a Uint8Array';
  throw new SqlError('SQLITE_MISMATCH', `value ${labelOf(at)} is ${found}; allowed: ${allowed}`);
}

/** The name of a table or column, which cannot be bound. */
export function quotedName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** A value that would change in JavaScript unless it is cast back: a real such as 1.0, or text that is not UTF-8. */
export class Cast {
  readonly value: SqlValue;
  readonly type: 'real' | 'text';

  constructor(value: SqlValue, type: Cast['type']) {
    this.value = value;
    this.type = type;
  }
}

export type StoredValue = SqlValue | Cast;

export function narrowed(value: bigint): number | bigint {
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

/** What a `Uint8Array` takes of the heap, apart from its bytes. */
export const blobOverheadBytes = 192;

/** An estimate of what a row takes in memory and in a message. */
export function bytesOfRow(row: readonly SqlValue[]): number {
  let bytes = 16 * (row.length + 1);
  for (let at = 0; at < row.length; at++) {
    const value = row[at];
    if (typeof value === 'string') bytes += Buffer.byteLength(value);
    else if (value instanceof Uint8Array) bytes += blobOverheadBytes + value.length;
  }
  return bytes;
}

const bits = new DataView(new ArrayBuffer(8));

function mixed(digest: number, word: number): number {
  const product = Math.imul(digest ^ word, 0x9e3779b1);
  return (product ^ (product >>> 15)) >>> 0;
}

export function digestWith(digest: number, value: SqlValue): number {
  if (value === null) return mixed(digest, 1);
  if (typeof value === 'bigint') return mixed(crc32(String(value), digest), 2);
  // zlib discards the running value if it gets a null pointer, which an empty array may have.
  if (typeof value !== 'number')
    return mixed(value.length === 0 ? digest : crc32(value, digest), typeof value === 'string' ? 3 : 4);
  bits.setFloat64(0, value + 0);
  return mixed(mixed(digest + 5, bits.getInt32(0)), bits.getInt32(4));
}
