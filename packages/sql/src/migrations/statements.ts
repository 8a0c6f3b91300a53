/** Reads from the text of a statement what it does to tables and settings. */
import { firstKeywordOf, meansOn, pragmaOf, withoutLeadingComments } from '../engine/allowed.ts';

/** Names are unquoted, and in lower case as far as SQLite ignores case. */
export interface TableChange {
  readonly kind: 'create' | 'drop' | 'rename' | 'insert' | 'modify';
  /** For a rename, the new name. */
  readonly table: string;
  /** Only for a rename. */
  readonly formerName?: string;
  /** The tables that its new rows come from. */
  readonly sources: readonly string[];
}

export const token =
  /--[^\n]*|\/\*[\s\S]*?(?:\*\/|$)|(?:"[^"]*")+|(?:'[^']*')+|(?:`[^`]*`)+|\[[^\]]*\]?|[\w$\x80-\uffff]+|\S/g;

/** Without comments and `main.`. Quotes remain, so that a name or string is not taken for a keyword. */
export function tokensOf(text: string): string[] {
  const lower = withoutLeadingComments(text).replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
  const tokens = (lower.match(token) ?? []).filter((one) => !/^(--|\/\*)/.test(one));
  const isSchema = (at: number): boolean => tokens[at + 1] === '.' && unquoted(tokens[at]) === 'main';
  return tokens.filter((_, at) => !isSchema(at) && !isSchema(at - 1));
}

function unquoted(name = ''): string {
  const quote = name.charAt(0);
  if (quote === '[') return name.slice(1, -1);
  return /["'`]/.test(quote) ? name.slice(1, -1).replaceAll(quote + quote, quote) : name;
}

/** The tokens before the name of the table. Each ends with NUL, which no statement may contain. */
const openings = Object.entries({
  create: 'create table (if not exists )?',
  drop: 'drop table (if exists )?',
  rename: 'alter table [^ ]+ rename to ',
  insert: '(with .*? )?(insert (or \\w+ )?|replace )into ',
  modify: '(with .*? )?(update (or \\w+ )?|delete from )',
}).map(([kind, words]) => ({
  kind: kind as TableChange['kind'],
  pattern: new RegExp(`^${words}(?<table>[^ ]+)`.replaceAll(' ', '\0'), 's'),
}));

/** The tables after FROM or JOIN. */
export function sourcesIn(tokens: readonly string[]): string[] {
  return tokens.filter((_, at) => /^(from|join)$/.test(tokens[at - 1] ?? '')).map(unquoted);
}

export function changeOf(text: string): TableChange | undefined {
  const tokens = tokensOf(text);
  const joined = tokens.join('\0');
  for (const { kind, pattern } of openings) {
    const table = pattern.exec(joined)?.groups?.['table'];
    if (table === undefined) continue;
    if (kind === 'rename')
      return { kind, table: unquoted(table), formerName: unquoted(tokens[2]), sources: [] };
    return { kind, table: unquoted(table), sources: kind === 'modify' ? [] : sourcesIn(tokens) };
  }
  return undefined;
}

/** Whether the statement makes a full-text index start afresh. */
export function resetsIndex(text: string): boolean {
  return /^create virtual |^insert into .* values \( '(rebuild|delete-all)' \)/.test(
    tokensOf(text).join(' '),
  );
}

/** The name in CREATE ... IF NOT EXISTS. */
export function createdIfAbsent(text: string): string | undefined {
  if (firstKeywordOf(text) !== 'create') return undefined;
  const tokens = tokensOf(text);
  const at = [2, 3].find((start) => tokens.slice(start, start + 3).join(' ') === 'if not exists');
  return at === undefined ? undefined : unquoted(tokens[at + 3]);
}

/** The settings that SQLite keeps for a connection, but Quorate only for a command. */
export const defaultSettings = { foreign_keys: true, legacy_alter_table: false };

/** What a statement sets, if it is a pragma for one of `defaultSettings`. */
export function settingsOf(text: string): Partial<typeof defaultSettings> {
  const { name, value } = pragmaOf(text);
  if (!Object.hasOwn(defaultSettings, name) || value === undefined) return {};
  return { [name]: meansOn(value) };
}
