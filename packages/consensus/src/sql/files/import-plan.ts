/** Which statements and tables rebuild the content of an SQLite file. */
import { messageOf } from '@quorate/core';
import type { SqlStatement } from '../database-machine.ts';
import { quotedName } from '../engine/values.ts';
import { SqlState } from '../sql-state.ts';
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
}

type SchemaRow = [type: string, name: string, text: string, withoutRowid: number | null];

/** A virtual table creates its shadow tables itself. */
const schemaQuery = `select s.type, s.name, s.sql, l.wr from sqlite_schema s left join pragma_table_list l
  on l.name = s.name and s.type = 'table' where s.name not glob 'sqlite_*' and l.type is not 'shadow'
  order by s.type <> 'table', s.type = 'trigger', s.rowid`;

const moduleName = /^CREATE VIRTUAL TABLE (?:"[^"]*"|'[^']*'|`[^`]*`|\[[^\]]*\])*.*?\busing\W+(\w+)/is;

/** Tries the schema in memory, so that what the cluster would reject is found before anything is written. */
export function planImport(file: SourceFile): ImportPlan {
  const plan = { before: [] as SqlStatement[], tables: [] as TableCopy[], after: [] as SqlStatement[] };
  const trial = new SqlState();
  for (const [type, name, text, withoutRowid] of file.rows<SchemaRow>(schemaQuery)) {
    try {
      trial.write(() => trial.sql.run(text));
      plan[type === 'trigger' ? 'after' : 'before'].push([text]);
      const module = moduleName.exec(text)?.[1]?.toLowerCase();
      if (type !== 'table' || module === 'fts5vocab') continue;
      if (module === 'fts5') plan.before.push(...settingsOfIndex(file, name, text));
      plan.tables.push(copyOf(file, name, withoutRowid === 0 && !module?.startsWith('rtree')));
    } catch (error) {
      throw notImportable(file.path, `${type} ${name}: ${messageOf(error)}`);
    }
  }
  const has = (name: string): boolean =>
    trial.read(() => trial.sql.get('select 1 from sqlite_schema where name = ? collate nocase', name)) !==
    undefined;
  // SQLite recognizes a shadow table by its name alone, so it may be one of the user's. The cluster could not write to it.
  for (const [name] of file.rows<[string]>("select name from pragma_table_list where type = 'shadow'"))
    if (!has(name))
      throw notImportable(
        file.path,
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
  return plan;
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
  if (/\bcontent\s*=\s*(''|""|``|\[\])?\s*[,)]/i.test(text))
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
