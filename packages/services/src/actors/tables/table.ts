/**
 * A table is an index whose records have no keys, so it shares their scan, stale marks and backups. This is a stored format.
 *
 * ```text
 * record: | 0 | the shape: a hash of its keys, or zeros after a misfit | a JSON object with a value for the key of each column |
 * ```
 *
 * A column gets a random key whenever it is declared, so no value that was stored with another meaning can appear in it.
 */
import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import {
  indexedSinceLevel,
  tableIdentity,
  tableLayoutName,
  tableShapeBytes,
} from '@quorate/cluster/store/format/row-indexes';
import { invalid } from '../../format/limits.ts';
import { type Index, sinceNameOf, valuesIn } from '../indexes/declared-index.ts';
import { isDeclaredAgain } from '../indexes/index-head.ts';
import type { Defaults } from '../replicated/defaults.ts';
import { type Bytes, bytesFrom, fromU32 } from '../replicated/pages/bytes.ts';
import { type Cell, cellOf, converters } from './cells.ts';
import { type Column, columnsOf } from './columns.ts';

/** `since` is the number of migrations of the code that has declared it. The field is in hexadecimal UTF-8. */
export type StoredColumn = readonly [key: string, since: number, field: string];

/** The columns that are in force. The view reads this in each query. */
export interface Layout {
  /** The id of the data. A restore gives it another, and may lack rows. */
  readonly owner: string;
  /** Whether a scan has given every actor a row. */
  readonly isComplete: boolean;
  /** By `placeOf`, in their order. */
  readonly columns: Readonly<Record<string, StoredColumn>>;
}

export const placeOf = ({ name, type }: Column): string => `${name} ${type}`;
export const fieldOf = ({ field }: Column): string => Buffer.from(field).toString('hex');

export function shapeOf(keys: readonly string[]): string {
  return hash('sha256', keys.toSorted().join(), 'base64url').slice(0, tableShapeBytes);
}

/** A turn has this much room beside the largest state. */
const rowBytesMax = 128 * 1_024;
/** A long text must not take the room of the numbers behind it. */
const smallCellBytes = 64;
const noShape = '\0'.repeat(tableShapeBytes);
const headName = sinceNameOf(tableIdentity);
/** Stands in place of the identity if a record only counts towards the size of its turn. */
const unstored: Bytes = '\xfe'.repeat(tableIdentity.length);

/** @param records those of a turn, of which a table's is the last */
export function storedAmong(records: readonly Bytes[]): readonly Bytes[] | undefined {
  if (!records.at(-1)?.startsWith(unstored)) return records;
  return records.length > 1 ? records.slice(0, -1) : undefined;
}

/** For each column of the code, what is stored about it, unless the code must not write it. */
interface Matched {
  readonly stored: readonly (StoredColumn | undefined)[];
  readonly shape: string;
}

export class Table implements Index {
  readonly name = 'table';
  readonly identity = tableIdentity;
  readonly arrayAt = -1;
  readonly columns: readonly Column[];
  readonly fields: readonly string[];
  /** A hash of the columns, in any order. */
  readonly signature: string;
  /** How many migrations the code has. */
  readonly #count: number;
  #last: readonly [layout: string, Matched] | undefined;

  /** @throws CodedError ERR_OPTION_INVALID */
  constructor(given: unknown, state: unknown, migrations: number) {
    this.columns = columnsOf(given, state);
    this.fields = this.columns.map(({ field }) => field);
    this.signature = shapeOf(this.columns.map((column) => `${placeOf(column)} ${fieldOf(column)}`));
    this.#count = migrations;
  }

  /** A migration that this code lacks was free to change a column that was declared after it. */
  match(layout: string): Matched {
    if (this.#last?.[0] === layout) return this.#last[1];
    const { columns } = JSON.parse(layout) as Layout;
    const stored = this.columns.map((column) => {
      const one = columns[placeOf(column)];
      return one?.[2] === fieldOf(column) && one[1] <= this.#count ? one : undefined;
    });
    this.#last = [layout, { stored, shape: shapeOf(stored.flatMap((one) => one?.[0] ?? [])) }];
    return this.#last[1];
  }

  /** The index that computes the records of stored actors. Without a layout, they only show the misfits. */
  indexFor(layout: string | undefined): Index {
    const { name, identity, fields, arrayAt } = this;
    const matched = layout === undefined ? undefined : this.match(layout);
    return {
      name,
      identity,
      fields,
      arrayAt,
      rowOf: (values) => this.#rowOf(this.#cellsOf(values), matched),
    };
  }

  /**
   * Like an item of `recordsOfTurn`. An actor that had a misfit before its column existed can still be called.
   * @param defaulted the fields that have a default
   * @throws CodedError ERR_OPTION_INVALID if the handler has left a value that does not fit
   */
  recordOfTurn(
    state: unknown,
    before: () => unknown,
    defaulted: readonly string[],
    defaults: Pick<Defaults, 'at'>,
  ): Bytes {
    const values = valuesIn(this, state);
    const cells = this.#cellsOf(values);
    if (cells.includes(undefined)) this.#requireNoNewMisfit(values, cells, valuesIn(this, before()));
    const lacksDefault = (field: string): boolean =>
      !Object.hasOwn(Object(state), field) && defaulted.includes(field);
    const matched = this.fields.some(lacksDefault) ? undefined : this.#matchIn(defaults);
    return (matched ? tableIdentity : unstored) + this.#rowOf(cells, matched);
  }

  /**
   * A migration must not change a column that was declared before it, or a sum would mix old and new values.
   * @returns a function that names such a column, given the values after the migration
   */
  guard(
    step: number,
    defaults: Pick<Defaults, 'at'>,
    before: readonly unknown[],
  ): (after: readonly unknown[]) => string | undefined {
    const stored = this.#matchIn(defaults)?.stored;
    const fixed = this.columns.map(({ type }, at) =>
      (stored?.[at]?.[1] ?? Number.POSITIVE_INFINITY) <= step ? cellOf(type, before[at]) : undefined,
    );
    return (after) => {
      const changed = this.columns.find(
        ({ type }, at) => fixed[at] && !isSame(fixed[at], cellOf(type, after[at])),
      );
      return (
        changed &&
        `the column ${changed.name}. Give the column another name: table: { ${changed.field}: { type: '${changed.type}', as: 'NAME' } }`
      );
    };
  }

  #matchIn(defaults: Pick<Defaults, 'at'>): Matched | undefined {
    const recorded = defaults.at(indexedSinceLevel);
    const [head, layout] = [recorded?.get(headName), recorded?.get(tableLayoutName)];
    return head && layout && !isDeclaredAgain(fromU32(head, 4), this.#count) ? this.match(layout) : undefined;
  }

  #cellsOf(values: readonly unknown[]): Cell[] {
    let room = rowBytesMax;
    return this.columns.map(({ type }, at) => {
      const cell = cellOf(type, values[at]);
      const bytes = cell === undefined ? 0 : Buffer.byteLength(cell);
      if (bytes <= smallCellBytes) return cell;
      if (bytes > room) return undefined;
      room -= bytes;
      return cell;
    });
  }

  /** Without a layout, it has the size that it would have. The key `_` says which values do not fit. */
  #rowOf(cells: readonly Cell[], matched: Matched | undefined): Bytes {
    const [members, misfits]: [string[], string[]] = [[], []];
    for (const [at, { name, type }] of this.columns.entries()) {
      const key = matched ? matched.stored[at]?.[0] : 'no key';
      if (key === undefined) continue;
      if (cells[at] === undefined) misfits.push(`${name} does not fit its ${type} column`);
      else members.push(`"${key}":${cells[at]}`);
    }
    if (misfits.length > 0) members.push(`"_":"${misfits.join(', ')}"`);
    const shape = matched && misfits.length === 0 ? matched.shape : noShape;
    return `\0${shape}${bytesFrom(Buffer.from(`{${members.join(',')}}`))}`;
  }

  #requireNoNewMisfit(values: readonly unknown[], cells: readonly Cell[], before: readonly unknown[]): void {
    const former = this.#cellsOf(before);
    const at = cells.findIndex((cell, at) => cell === undefined && former[at] !== undefined);
    if (at < 0) return;
    const { field, name, type } = this.columns[at] as Column;
    if (cellOf(type, values[at]) === undefined)
      throw invalid(
        `state.${field}`,
        values[at],
        `${converters[type][1]}, because the column ${name} has the type ${type}`,
      );
    const allowed = `at most ${rowBytesMax} bytes in all columns of the table`;
    throw invalid(
      `state.${field}`,
      undefined,
      allowed,
      `state.${field} is too large: an actor may have ${allowed}`,
    );
  }
}

/** The members of an object in `jsonb` have no order. */
function isSame(one: string, other: Cell): boolean {
  return one === other || (one.includes('{') && isDeepStrictEqual(JSON.parse(one), JSON.parse(other ?? '0')));
}
