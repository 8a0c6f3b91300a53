/** Finds what works in an SQLite file, but will fail after its import. */
import { messageOf } from '@quorate/core';
import { quotedName } from '../engine/values.ts';
import { tokensOf } from '../migrations/statements.ts';
import type { SqlState } from '../sql-state.ts';
import type { SourceFile } from './source-file.ts';

type SchemaObject = Readonly<Record<'type' | 'name' | 'tbl_name' | 'sql', string>>;

/**
 * SQLite resolves defaults, views and triggers only when a statement uses them.
 *
 * @param trial holds the schema of the file, and loses its triggers
 */
export function* warningsAbout(file: SourceFile, trial: SqlState): Generator<string> {
  const run = (text: string) => trial.write(() => trial.sql.run(text));
  const objects = trial.read(() =>
    trial.sql.all<SchemaObject>("select * from sqlite_schema where name not glob 'sqlite_*'"),
  );
  const ordinary = new Set([...file.rows("select name from pragma_table_list where type = 'table'")].flat());
  // Each trigger is tried alone, so that the warning names the one at fault.
  for (const { type, name } of objects) if (type === 'trigger') run(`drop trigger ${quotedName(name)}`);
  for (const { type, name, tbl_name: table, sql } of objects) {
    if (type === 'index' || (type === 'table' && !ordinary.has(name))) continue;
    let errors = errorsOfUsing(trial, table);
    if (type === 'trigger') {
      run(sql);
      errors = errorsOfUsing(trial, table).filter((error) => !errors.includes(error));
      run(`drop trigger ${quotedName(name)}`);
    }
    if (usesTimeZone(sql)) errors.push("'localtime' and 'utc' are not allowed, because time zones differ");
    if (errors.length > 0) yield `statements that use ${type} ${name} will fail: ${errors[0]}`;
    else if (type === 'table')
      for (const [parent, count] of file.rows(
        'select parent, count(*) from pragma_foreign_key_check(?) group by 1',
        name,
      ))
        yield `table ${name} refers to missing rows of ${parent} in ${count} of its rows. They are copied, but later writes must satisfy foreign keys`;
  }
}

function errorsOfUsing(trial: SqlState, name: string): string[] {
  const errors: string[] = [];
  const rowsOf = (text: string) => {
    try {
      return trial.read(() => trial.sql.run(text).rows);
    } catch (error) {
      if (!messageOf(error).endsWith('because it is a view')) errors.push(messageOf(error));
      return [];
    }
  };
  const table = quotedName(name);
  const columns = rowsOf(`pragma table_info(${table})`).map(([, column]) => quotedName(String(column)));
  for (const text of [
    `select * from ${table}`,
    `insert into ${table} default values`,
    `update ${table} set ${columns.map((column) => `${column} = ${column}`)}`,
    `delete from ${table}`,
  ])
    rowsOf(`explain query plan ${text}`);
  return errors;
}

/** These modifiers fail only when they are evaluated. Outside a date function, they are ordinary strings. */
function usesTimeZone(text: string): boolean {
  const calls: string[] = [];
  return tokensOf(text).some((token, at, tokens) => {
    if (token === '(') calls.push(tokens[at - 1] ?? '');
    if (token === ')') calls.pop();
    return (
      /^'(localtime|utc)'$/.test(token) &&
      calls.some((name) => /^(date|time|datetime|julianday|unixepoch|strftime)$/.test(name))
    );
  });
}
