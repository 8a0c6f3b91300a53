/** The option `table`, and its checks. */
import { invalid } from '../../format/limits.ts';
import { type ColumnType, type ColumnValues, cellOf, converters } from './cells.ts';

type TypeFor<Value> = {
  [Type in ColumnType]: [NonNullable<Value>] extends [ColumnValues[Type]] ? Type : never;
}[keyof ColumnValues];

/** For each field that SQL may read, the type of its column. `as` gives the column another name than the field. */
export type TableOptions<State> = {
  readonly [Field in keyof State]?:
    | (Field extends 'id' | 'user' ? never : TypeFor<State[Field]>)
    | { readonly type: TypeFor<State[Field]>; readonly as: string };
};

export interface Column {
  readonly field: string;
  readonly name: string;
  readonly type: ColumnType;
}

const columnsMax = 100;
/** Without quotes, SQL reads these as values, so a condition on such a column would silently match other rows. */
const valueNames =
  /^(true|false|null|(current_|session_|system_)?user|current_(catalog|date|role|schema|time|timestamp)|localtime(stamp)?)$/i;

/** @throws CodedError ERR_OPTION_INVALID */
export function columnsOf(given: unknown, state: unknown): Column[] {
  const declared = typeof given === 'object' && !Array.isArray(given) ? Object.entries(given ?? {}) : [];
  if (declared.length === 0 || declared.length > columnsMax)
    throw invalid('table', given, `an object with the SQL types of 1 to ${columnsMax} fields`);
  const taken = new Set(['id']);
  return declared.map(([field, options]) => {
    const column = columnOf(field, options, Object(state));
    const fault = faultOfName(column.name, taken);
    taken.add(String(column.name).toLowerCase());
    if (fault === undefined) return column;
    const line = `the column of state.${field} cannot have the name ${JSON.stringify(column.name)}, ${fault}. Give it another: table: { ${field}: { type: '${column.type}', as: 'NAME' } }`;
    throw invalid(`table.${field}`, options, 'a column with another name', line);
  });
}

function columnOf(field: string, options: unknown, state: Record<string, unknown>): Column {
  const what = `table.${field}`;
  if (!Object.hasOwn(state, field))
    throw invalid('table', field, 'the names of top-level fields that state has');
  const {
    type,
    as: name = field,
    ...others
  } = typeof options === 'string' ? { type: options } : Object(options);
  if (!Object.hasOwn(converters, type) || Object.keys(others).length > 0)
    throw invalid(what, options, `one of ${Object.keys(converters).join(', ')}, or { type, as }`);
  if (cellOf(type, state[field]) === undefined)
    throw invalid(what, type, `a type that fits the default of state.${field}`);
  return { field, name, type };
}

function faultOfName(name: unknown, taken: ReadonlySet<string>): string | undefined {
  if (typeof name !== 'string' || !/^[A-Za-z]\w{0,62}$/.test(name))
    return 'because a name begins with a letter, and has up to 63 letters, digits and _';
  if (taken.has(name.toLowerCase())) return 'which another column has';
  return valueNames.test(name) ? 'which SQL would read as a function or a constant' : undefined;
}
