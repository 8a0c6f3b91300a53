/** Copies an SQLite file into an empty `Database`, as ordinary commands. */

import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import { CodedError, messageOf } from '@quorate/core';
import { type Database, sqlCodeOf } from '../database.ts';
import { bytesOfRow, Cast, type SqlValue, type StoredValue } from '../engine/values.ts';
import { withoutForeignKeys } from '../migrations/losses.ts';
import { planImport } from './import-plan.ts';
import { notImportable, SourceFile } from './source-file.ts';

/** This table exists from the first command of an import to its last, so a partial copy cannot pass for a whole one. */
const marker = 'quorate_unfinished_import';
export const markerQuery = `select 1 from sqlite_schema where name = '${marker}'`;
/** It fits into a command on etcd, and has fewer values than a statement may take. */
const batchBytes = 256 * 1024;

export interface ImportOptions {
  /** Set if the file was loaded from a dump. */
  readonly dumpName?: string;
  /** Called once the file has been checked. */
  open(): Promise<Database>;
  callOptions(): CallOptions;
  onProgress(table: string, rows: number): void;
  /** Told what will differ from the file, before anything is written. */
  onWarning?(line: string): void;
}

export async function hasUnfinishedImport(database: Database, options: CallOptions): Promise<boolean> {
  return (await database.query(markerQuery, [], options)).length > 0;
}

/** @throws CodedError ERR_FOREIGN_DATA if the file or the database is not suitable */
export async function importFile(
  path: string,
  options: ImportOptions,
): Promise<{ tables: number; rows: number }> {
  const { open, callOptions, onProgress, dumpName } = options;
  let step: string | undefined;
  try {
    using file = new SourceFile(path);
    const { before, tables, after, warnings } = planImport(file, dumpName);
    for (const line of warnings) options.onWarning?.(line);
    const database = await open();
    await claim(database, callOptions());
    step = 'the schema';
    for (const statement of before) await database.batch([statement], callOptions());
    let rows = 0;
    for (const { name, select, insert } of tables) {
      step = `table ${name}`;
      for (const batch of batchesOf(file.rows(select))) {
        await insertRows(database, insert, batch, callOptions);
        rows += batch.length;
        onProgress(name, rows);
      }
    }
    step = 'its last step';
    file.requireUnchanged();
    await database.batch([...after, [`drop table ${marker}`]], callOptions());
    return { tables: tables.length, rows };
  } catch (error) {
    const coded = error instanceof CodedError ? error : notImportable(dumpName ?? path, messageOf(error));
    if (step === undefined) throw coded;
    const line = `the import stopped at ${step}: ${coded.message}. To discard the partial copy and begin again, add --restart`;
    throw new CodedError(coded.code, line, coded.details, { cause: error });
  }
}

async function claim(database: Database, options: CallOptions): Promise<void> {
  const count = `insert into ${marker} select count(*) from sqlite_schema where name not glob 'sqlite_*'`;
  try {
    await database.batch([[`create table ${marker} (objects check (objects = 1))`], [count]], options);
  } catch (error) {
    if (sqlCodeOf(error) === undefined) throw error;
    const line = (await hasUnfinishedImport(database, options))
      ? 'another import into this database has not finished. If it no longer runs, add --restart'
      : 'the database is not empty: import into a new one';
    throw new CodedError('ERR_FOREIGN_DATA', line, {});
  }
}

const bound = (value: StoredValue): SqlValue => (value instanceof Cast ? value.value : value);
const placeholderOf = (value: StoredValue): string =>
  value instanceof Cast ? `cast(? as ${value.type})` : '?';

function* batchesOf(rows: Iterable<StoredValue[]>): Generator<StoredValue[][]> {
  const batch: StoredValue[][] = [];
  let total = 0;
  for (const row of rows) {
    const bytes = bytesOfRow(row.map(bound));
    if (total > 0 && total + bytes > batchBytes) {
      yield batch.splice(0);
      total = 0;
    }
    batch.push(row);
    total += bytes;
  }
  if (total > 0) yield batch;
}

async function insertRows(
  database: Database,
  insert: string,
  rows: readonly StoredValue[][],
  callOptions: () => CallOptions,
): Promise<void> {
  const text = `${insert} values ${rows.map((row) => `(${row.map(placeholderOf)})`)}`;
  try {
    await database.batch(withoutForeignKeys([text, ...rows.flat().map(bound)]), callOptions());
  } catch (error) {
    if (sqlCodeOf(error) !== 'SQLITE_LIMIT' || rows.length === 1) throw error;
    for (const half of [rows.slice(0, rows.length >> 1), rows.slice(rows.length >> 1)])
      await insertRows(database, insert, half, callOptions);
  }
}
