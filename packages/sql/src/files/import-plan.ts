/** Which statements and tables rebuild the content of an SQLite file. */
import { messageOf } from '@quorate/core';
import { SqlError } from '../engine/sql-error.ts';
import { quotedName, type SqlStatement } from '../engine/values.ts';
import { tokensOf } from '../migrations/statements.ts';
import { SqlState } from '../sql-state.ts';
import { warningsAbout } from './import-warnings.ts';
import { notImportable, type SourceFile } from './source-file.ts';

export interface TableCopy {
  readonly name: string;
  readonly select: string;
  /** Up to the word VALUES. */
  readonly insert: string;
}

export interface ImportPlan {
  /** Indexes come before the rows, because one command could not index a large table. */
  readonly before: readonly SqlStatement[];
  readonly tables: readonly TableCopy[];
  /** Triggers come after the rows, so that they do not fire. */
  readonly after: readonly SqlStatement[];
  /** What will differ from the file. */
  readonly warnings: readonly string[];
}

type SchemaRow = [type: string, name: string, text: string, withoutRowid: number | null];

/** A virtual table creates its shadow tables itself. */
const schemaQuery = `select s.type, s.name, s.sql, l.wr from sqlite_schema s left join pragma_table_list l
  on l.name = s.name and s.type = 'table' where s.name not glob 'sqlite_*' and l.type is not 'shadow'
  order by s.type <> 'table', s.type = 'trigger', s.rowid`;

/** Tries the schema in memory, so that what the cluster would reject is found before anything is written. */
export function planImport(file: SourceFile, dumpName?: string): ImportPlan {
  const plan = { before: [] as SqlStatement[], tables: [] as TableCopy[], after: [] as SqlStatement[] };
  const warnings: string[] = [];
  const trial = new SqlState();
  for (const [type, name, text, withoutRowid] of file.rows<SchemaRow>(schemaQuery)) {
    try {
      trial.write(() => trial.sql.run(text));
      plan[type === 'trigger' ? 'after' : 'before'].push([text]);
      const module = moduleOf(text);
      if (type !== 'table' || module === 'fts5vocab') continue;
      if (module === 'fts5') plan.before.push(...settingsOfIndex(file, name, text));
      const copy = copyOf(file, name, withoutRowid === 0 && !module?.startsWith('rtree'));
      const isPartial = module === 'fts5' && !matchesContent(file, name);
      if (isPartial && dumpName !== undefined && !/content_rowid\W+(?!rowid\b)\w/i.test(text))
        throw new Error(
          "its index differs from its content table, whose rowids the dump may have changed. Import the SQLite file itself, or end the dump with the index's command 'rebuild'",
        );
      plan.tables.push(isPartial ? onlyIndexedRows(file, copy) : copy);
      if (isPartial)
        warnings.push(
          `the full-text index ${name} differs from its content table. Rows that it omits stay omitted, but its outdated entries are not kept`,
        );
    } catch (error) {
      throw notImportable(dumpName ?? file.path, `${type} ${name}: ${messageOf(error)}`);
    }
  }
  const has = (name: string): boolean =>
    trial.read(() => trial.sql.get('select 1 from sqlite_schema where name = ? collate nocase', name)) !==
    undefined;
  // SQLite recognizes a shadow table by its name alone, so it may be one of the user's. The cluster could not write to it.
  for (const [name] of file.rows<[string]>("select name from pragma_table_list where type = 'shadow'"))
    if (!has(name))
      throw notImportable(
        dumpName ?? file.path,
        `table ${name}: its name is reserved for a part of a virtual table. Rename it`,
      );
  if (has('sqlite_sequence')) {
    plan.after.push(['delete from sqlite_sequence']);
    for (const row of file.rows<[string, number | bigint]>('select name, seq from sqlite_sequence'))
      plan.after.push(['insert into sqlite_sequence values (?, ?)', ...row]);
  }
  for (const name of ['user_version', 'application_id'])
    for (const [value] of file.rows<[number]>(`pragma ${name}`))
      plan.after.push([`pragma ${name} = ${value}`]);
  return { ...plan, warnings: [...warnings, ...warningsAbout(file, trial)] };
}

function moduleOf(text: string): string | undefined {
  const tokens = tokensOf(text);
  return tokens[1] === 'virtual' ? tokens[tokens.indexOf('using') + 1]?.replace(/\W/g, '') : undefined;
}

function hasTable(file: SourceFile, name: string): boolean {
  return [...file.rows('select 1 from pragma_table_list(?)', name)].length > 0;
}

/** A SELECT on an FTS5 table with external content reads that content, whatever the app has put into the index. */
function matchesContent(file: SourceFile, name: string): boolean {
  if (hasTable(file, `${name}_content`)) return true;
  const table = quotedName(name);
  try {
    // This command writes nothing. A rank of 1 makes it compare the index with the content.
    Array.from(file.rows(`insert into ${table} (${table}, rank) values ('integrity-check', 1)`));
    return true;
  } catch (error) {
    if (error instanceof SqlError && error.code === 'SQLITE_CORRUPT') return false;
    throw error;
  }
}

function onlyIndexedRows(file: SourceFile, copy: TableCopy): TableCopy {
  const sizes = `${copy.name}_docsize`;
  if (!hasTable(file, sizes))
    throw new Error(
      "its index differs from its content table. Run its command 'rebuild', or drop it and fill it again after the import",
    );
  return { ...copy, select: `${copy.select} where +rowid in (select id from ${quotedName(sizes)})` };
}

function copyOf(file: SourceFile, name: string, hasRowid: boolean): TableCopy {
  const all = [...file.rows<[string, number]>('select lower(name), hidden from pragma_table_xinfo(?)', name)];
  const rowid = ['rowid', '_rowid_', 'oid'].filter(
    (alias) => hasRowid && all.every(([column]) => column !== alias),
  );
  const stored = all.filter(([, hidden]) => hidden === 0).map(([column]) => quotedName(column));
  const [table, columns] = [quotedName(name), [...rowid.slice(0, 1), ...stored].join(', ')];
  // OR ABORT overrides a conflict clause of the table, which could drop rows silently.
  return {
    name,
    select: `select ${columns} from ${table}`,
    insert: `insert or abort into ${table} (${columns})`,
  };
}

function settingsOfIndex(file: SourceFile, name: string, text: string): SqlStatement[] {
  if (/\bcontent\s*=\s*(''|""|``|\[\])?\s*[,)]/.test(tokensOf(text).join(' ')))
    throw new Error(
      'a contentless FTS5 table cannot be read back. Drop it, and fill it again after the import',
    );
  const table = quotedName(name);
  return Array.from(
    file.rows<[string, string | number]>(
      `select k, v from ${quotedName(`${name}_config`)} where k <> 'version'`,
    ),
    (setting) => [`insert into ${table} (${table}, rank) values (?, ?)`, ...setting],
  );
}
