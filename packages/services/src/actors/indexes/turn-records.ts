/** The records that a handler leaves. */
import { invalid } from '../../format/limits.ts';
import type { Bytes } from '../replicated/pages/bytes.ts';
import { overLimit } from '../turn-size.ts';
import {
  type Index,
  isSelectable,
  notSelectable,
  partsOfItems,
  recordIn,
  valuesIn,
} from './declared-index.ts';
import { fitting } from './index-keys.ts';

const entriesMax = 1_000;

/**
 * For each index its identity, followed by the record. There is none if the handler has deleted a field that has a default.
 * The actor then becomes stale, and is indexed like any other that relies on a default.
 *
 * @param before returns the state that the handler was given
 * @throws CodedError ERR_OPTION_INVALID if the handler has added entries beyond the limit, or one that nothing selects
 */
export function recordsOfTurn(
  { indexes, fields }: { readonly indexes: ReadonlyMap<string, Index>; readonly fields: readonly string[] },
  id: string,
  state: unknown,
  before: () => unknown,
): Bytes[] {
  const records: Bytes[] = [];
  for (const index of indexes.values()) {
    if (index.fields.some((field) => !Object.hasOwn(Object(state), field) && fields.includes(field)))
      continue;
    const values = valuesIn(index, state);
    requireSelectable(index, values, before);
    if (index.arrayAt >= 0) requireFewEntries(index, values[index.arrayAt], before);
    records.push(index.identity + recordIn(index, id, values));
  }
  return fitting(records).filter((record) => record !== null);
}

/** An actor that had such a value before its index existed can still be called. */
function requireSelectable(index: Index, values: readonly unknown[], before: () => unknown): void {
  for (let at = 0; at < values.length; at++) {
    const isArrayField = at === index.arrayAt;
    if (!isSelectable(values[at], isArrayField) && isSelectable(valuesIn(index, before())[at], isArrayField))
      throw overLimit(notSelectable(index.name, index.fields[at] as string, values[at]));
  }
}

function requireFewEntries(index: Index, items: unknown, before: () => unknown): void {
  if (!Array.isArray(items) || items.length <= entriesMax) return;
  const { length } = partsOfItems(items);
  if (length <= entriesMax || length <= partsOfItems(valuesIn(index, before())[index.arrayAt]).length) return;
  const allowed = `at most ${entriesMax} distinct items, because the index "${index.name}" has this field`;
  throw overLimit(invalid(`state.${index.fields[index.arrayAt]}`, length, allowed));
}
