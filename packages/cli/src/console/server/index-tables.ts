/** The part of the page for actors that queries an index. */
import { CodedError, messageOf } from '@quorate/core';
import type { IndexInspector, ShownEntries } from '@quorate/services/internal';
import { parseTypedJson, typedJson } from '../../data/typed-json.ts';
import { shortened, whole } from '../../short-text.ts';
import type { IndexChoice, Listing, Table } from '../page/messages.ts';
import { code, limit } from './columns.ts';

const countUpTo = 10_000;
const limits = { timeoutMs: 10_000 };

/** The indexes of the latest code come first. */
export function choicesOf(indexes: readonly IndexInspector[]): IndexChoice[] {
  const isFormer = ({ isUnused, isSuperseded }: IndexInspector): boolean => isUnused || isSuperseded;
  return [...indexes.filter((one) => !isFormer(one)), ...indexes.filter(isFormer)].map((index) => {
    const { name, key, fields, isUnused } = index;
    const hasTwin = indexes.some((other) => other.name === name && other.key !== key);
    const what = fields?.join(', ') ?? (hasTwin ? key.slice(0, 6) : undefined);
    const use = isFormer(index) ? `, ${isUnused ? 'unused' : 'of earlier code'}` : '';
    return { key, fields, label: `${name}${what === undefined ? '' : ` (${what})`}${use}` };
  });
}

export async function indexListing(
  definition: string,
  index: IndexInspector,
  parameters: URLSearchParams,
): Promise<Listing> {
  const valuesOf = (name: string) => valuesIn(parameters.get(name) ?? '');
  const [prefix, lows, highs] = [valuesOf('values'), valuesOf('from'), valuesOf('to')];
  if (lows.length > 1 || highs.length > 1) throw invalidFilter('a bound of the next field is a single value');
  const [[from], [to]] = [lows, highs];
  // For each field, the value that the filter compares it with.
  const given = [...prefix, ...[...lows, ...highs].slice(0, 1)];
  const { name, fields } = index;
  if (fields !== undefined && given.length > fields.length)
    throw invalidFilter(
      `the filter has values for ${given.length} fields, but ${name} has only ${fields.join(', ')}`,
    );
  const after = parameters.get('after') ?? undefined;
  const range = { prefix, from, to, reverse: parameters.get('order') === 'descending' };
  const { actors, stale, next, count } = await index.query({ ...range, after, limit, countUpTo }, limits);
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
    ...(stale.length === 0 ? [] : [{ ...tableOf(lacking, stale.slice(0, limit)), key: 'stale' }]),
    tableOf(`Entries of ${index.name} in this range: ${total}`, actors),
  ];
  const problem = count === 0 ? await typeHint(index, given) : undefined;
  return { tables, next, ...(problem && { problem }) };
}

/** Values of different types never match, so a date that is typed as text finds nothing. */
async function typeHint(index: IndexInspector, given: readonly unknown[]): Promise<string | undefined> {
  // Null sorts first, so the last entries are the most likely to have values.
  const { actors } = await index.query({ reverse: true, limit }, limits);
  for (const [at, field] of index.fields?.entries() ?? []) {
    const stored = actors.flatMap(({ state }) => Reflect.get(Object(state), field) ?? []);
    const value = given[at] ?? undefined;
    if (value === undefined || stored.length === 0 || stored.some((one) => typeof one === typeof value))
      continue;
    const example = shortened(typedJson(stored[0]));
    return `${shortened(typedJson(value))} is of another type than the values of ${field}, such as ${example}`;
  }
  return undefined;
}

const invalidFilter = (line: string): CodedError => new CodedError('ERR_OPTION_INVALID', shortened(line));

function valuesIn(text: string): unknown[] {
  try {
    return parseTypedJson(`[${text}]`) as unknown[];
  } catch (error) {
    const advice = `${text} is not valid: write JSON values with commas between them, such as "ada", true, {"$date":"2030-01-31"}`;
    throw invalidFilter(error instanceof SyntaxError ? advice : messageOf(error));
  }
}
