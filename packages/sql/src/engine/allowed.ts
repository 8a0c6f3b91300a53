/**
 * What a statement may use: only what depends on the content of the database, and not on the connection, its caches or
 * the bytes of pages. These are lists of what is allowed, so that a new feature of SQLite has to be reviewed first.
 */
import { SqlError } from './sql-error.ts';

const setOf = (names: string): ReadonlySet<string> => new Set(names.trim().split(/\s+/));

const functions = setOf(`
  abs char coalesce concat concat_ws format glob hex if ifnull iif instr last_insert_rowid length like likelihood likely
  lower ltrim max min nullif octet_length printf quote random randomblob replace round rtrim sign substr substring trim
  typeof unhex unicode unistr unistr_quote unlikely upper zeroblob sqlite_version
  avg count group_concat median percentile percentile_cont percentile_disc string_agg sum total
  cume_dist dense_rank first_value lag last_value lead nth_value ntile percent_rank rank row_number
  current_date current_time current_timestamp date datetime julianday strftime time timediff unixepoch
  acos acosh asin asinh atan atan2 atanh ceil ceiling cos cosh degrees exp floor ln log log10 log2 mod pi pow power
  radians sin sinh sqrt tan tanh trunc
  -> ->> json json_array json_array_insert json_array_length json_error_position json_extract json_group_array
  json_group_object json_insert json_object json_patch json_pretty json_quote json_remove json_replace json_set json_type
  json_valid jsonb jsonb_array jsonb_array_insert jsonb_extract jsonb_group_array jsonb_group_object jsonb_insert
  jsonb_object jsonb_patch jsonb_remove jsonb_replace jsonb_set
  bm25 highlight match snippet rtreecheck`);

export const modules = setOf('fts5 fts5vocab rtree rtree_i32');

/** The argument of these names what to read, and sets nothing. */
const readingPragmas = setOf(`
  table_info table_xinfo index_list index_info index_xinfo foreign_key_list foreign_key_check integrity_check
  quick_check`);
const pragmas: ReadonlySet<string> = new Set([
  ...readingPragmas,
  ...setOf('user_version application_id foreign_keys defer_foreign_keys legacy_alter_table'),
]);
/** The modules ask for these themselves, and name the database. A join with `pragma_data_version` names none. */
const pragmasOfModules = setOf('data_version page_size');

/** Statements that leave nothing behind in the connection. */
export const dataKeywords = setOf('select values with insert replace update delete');
const otherKeywords = setOf('create alter drop reindex pragma explain');
const transactionKeywords = setOf('begin commit end rollback savepoint release');

export const noTransactions =
  'interactive transactions are not supported, because the log cannot wait for a client. Use batch(), which is atomic, or put the logic into apply() of defineSqlMachine, where each command is one transaction';

const comments = /--[^\n]*|\/\*[\s\S]*?(?:\*\/|$)/g;
const blanks = new RegExp(`^(?:[ \t\r\n\f\ufeff;]+|${comments.source})*`);

export function withoutLeadingComments(text: string): string {
  return text.replace(blanks, '');
}

const tokens = new RegExp(`${comments.source}|"[^"]*"?|('[^']*'?|\\d[\\w.]*)|[?\\w]+|[^]`, 'g');

/** The strings and numbers in a statement. */
export function literalsOf(text: string): string {
  return /['\d]/.test(text) ? text.replace(tokens, '$1') : '';
}

/** In lower case. */
export function firstKeywordOf(text: string): string {
  return /^\w{0,32}/.exec(withoutLeadingComments(text))?.[0].toLowerCase() ?? '';
}

/** Only SQLite can tell whether a statement that begins with WITH writes. */
export function mayOnlyRead(text: string): boolean {
  return ['select', 'values', 'with', 'explain'].includes(firstKeywordOf(text));
}

/**
 * Whether to try a statement outside a transaction as a query first.
 * @param limits apply only to a write, so a pragma for which they are raised remains one
 */
export function mayBeQuery(text: string, limits?: object): boolean {
  if (firstKeywordOf(text) !== 'pragma') return mayOnlyRead(text);
  const { name, value } = pragmaOf(text);
  return limits === undefined && (value === undefined ? pragmas : readingPragmas).has(name);
}

export function isSavepoint(text: string): boolean {
  return /^(savepoint|release|rollback\s+(transaction\s+)?to)[ \t\r\n"'`[]/i.test(
    withoutLeadingComments(text),
  );
}

/** In place of its values, this allows a statement about a savepoint. It is compared by identity, so no caller can send it. */
export const asSavepoint: readonly never[] = [];

/** In lower case. The name is empty for any other statement. */
export function pragmaOf(text: string): { readonly name: string; readonly value: string | undefined } {
  const pragma = /^pragma\s+(?:main\.)?(\w+)\s*(?:[=(]\s*['"]?(\w*))?/;
  const [, name = '', value] =
    pragma.exec(withoutLeadingComments(text).replace(comments, ' ').toLowerCase()) ?? [];
  return { name, value };
}

/** For the value of a pragma. */
export function meansOn(value: string): boolean {
  return ['on', 'yes', 'true', '1'].includes(value);
}

/** @throws SqlError */
export function allowedKeywordOf(text: string): string {
  const keyword = firstKeywordOf(text);
  if (transactionKeywords.has(keyword)) throw new SqlError('SQLITE_AUTH', noTransactions);
  // The listing of a plain EXPLAIN holds addresses in memory.
  if (keyword === 'explain' && !/^explain\s+query\s+plan\s/i.test(withoutLeadingComments(text)))
    throw new SqlError('SQLITE_AUTH', 'EXPLAIN is allowed only as EXPLAIN QUERY PLAN');
  const refusal = keyword === 'pragma' ? unlisted('pragma', pragmaOf(text).name, pragmas) : undefined;
  if (refusal !== undefined) throw new SqlError('SQLITE_AUTH', refusal);
  if (dataKeywords.has(keyword) || otherKeywords.has(keyword)) return keyword;
  const allowed = [...dataKeywords, ...otherKeywords].join(', ');
  const problem = keyword === '' ? 'must begin with a keyword' : `cannot begin with "${keyword}"`;
  throw new SqlError('SQLITE_AUTH', `a statement ${problem}; allowed: ${allowed}`);
}

/** The arguments of `sqlite3_set_authorizer`'s callback, in lower case. */
type Request = Readonly<Record<'keyword' | 'first' | 'second' | 'database', string>> & {
  readonly action: number;
  /** Whether it comes from a view or trigger. */
  readonly isNested: boolean;
};

const actions = { insert: 18, pragma: 19, read: 20, createVirtualTable: 29, function: 31 } as const;

export function refusalOf({ keyword, action, first, second, database }: Request): string | undefined {
  switch (action) {
    case actions.insert:
      return database === 'temp'
        ? 'temporary objects are not allowed, because a restart would lose them'
        : undefined;
    case actions.pragma:
      return pragmasOfModules.has(first) && second === '' && database !== ''
        ? undefined
        : unlisted('pragma', first, pragmas);
    case actions.read: {
      const pragma = first.slice('pragma_'.length);
      return first.startsWith('pragma_') && pragmasOfModules.has(pragma)
        ? unlisted('pragma', pragma, pragmas)
        : undefined;
    }
    case actions.createVirtualTable:
      return unlisted('module', second, modules);
    case actions.function:
      // ALTER TABLE is implemented with functions that no statement can name.
      return keyword === 'alter' && second.startsWith('sqlite_') ? undefined : refusalOfFunction(second);
    default:
      return undefined;
  }
}

export function refusalOfFunction(name: string): string | undefined {
  if (functions.has(name)) return undefined;
  return `the function ${name}() is not allowed, because replicas could disagree on its result`;
}

export function mayExpandView({ action, second, isNested }: Request): boolean {
  return isNested || (action === actions.pragma && second !== '');
}

function unlisted(kind: string, name: string, allowed: ReadonlySet<string>): string | undefined {
  return allowed.has(name)
    ? undefined
    : `the ${kind} ${name} is not allowed; allowed: ${[...allowed].join(', ')}`;
}
