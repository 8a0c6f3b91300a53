/** The part of the page for actors that queries an index. */
import { CodedError, messageOf } from '@quorate/core';
import type { IndexInspector, ShownEntries } from '@quorate/services/internal';
import { parseTypedJson, typedJson } from '../../data/typed-json.ts';
import { shortened, whole } from '../../short-text.ts';
import type { Listing, Table } from '../page/messages.ts';
import { code, limit } from './columns.ts';

const countUpTo = 10_000;

export function choicesOf(indexes: readonly IndexInspector[]): { key: string; label: string }[] {
  return indexes.map(({ name, key, isUnused }) => {
    const hasTwin = indexes.some((other) => other.name === name && other.key !== key);
    return { key, label: `${name}${hasTwin ? ` ${key.slice(0, 6)}` : ''}${isUnused ? ' (unused)' : ''}` };
  });
}

export async function indexListing(
  definition: string,
  index: IndexInspector,
  parameters: URLSearchParams,
): Promise<Listing> {
  const valuesOf = (name: string) => valuesIn(parameters.get(name) ?? '');
  const [from, to] = ['from', 'to'].map((name) => {
    const values = valuesOf(name);
    // The query rejects several values.
    return values.length > 1 ? values : values[0];
  });
  const after = parameters.get('after') ?? undefined;
  const range = { prefix: valuesOf('values'), from, to, reverse: parameters.get('order') === 'descending' };
  const { actors, stale, next, count } = await index.query(
    { ...range, after, limit, countUpTo },
    { timeoutMs: 10_000 },
  );
  const tableOf = (title: string, found: ShownEntries['actors']): Table => ({
    title: shortened(title),
    columns: [code('Id'), code('State')],
    rows: found.map(({ id, state }) => ({
      cells: [id, shortened(typedJson(state))],
      links: { 0: { view: 'actors', definition, id } },
    })),
  });
  const lacking = `Actors that may also belong to this range, but that the app has yet to index: ${stale.length}`;
  const total = `${count === countUpTo ? 'at least ' : ''}${whole(count)}`;
  const tables = [
    ...(stale.length === 0 ? [] : [tableOf(lacking, stale.slice(0, limit))]),
    tableOf(`Entries of ${index.name} in this range: ${total}`, actors),
  ];
  return { tables, next };
}

function valuesIn(text: string): unknown[] {
  try {
    return parseTypedJson(`[${text}]`) as unknown[];
  } catch (error) {
    const advice = `${text} is not valid: write JSON values with commas between them, such as "ada", true`;
    throw new CodedError(
      'ERR_OPTION_INVALID',
      shortened(error instanceof SyntaxError ? advice : messageOf(error)),
    );
  }
}
