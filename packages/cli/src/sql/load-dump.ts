/** Turns the output of `.dump`, or any other script, into an SQLite file, which is then imported like any other. */

import { CodedError, messageOf } from '@quorate/core';
import {
  notImportable,
  ScratchDatabase,
  ScriptReader,
  type ScriptStatement,
  valueBytesMax,
} from '@quorate/sql/internal';

/** A blob doubles in hexadecimal, and the reader may hold twice a statement. */
const lengthMax = 5 * valueBytesMax;

/** @param name what errors call the dump @throws CodedError ERR_FOREIGN_DATA */
export async function loadDump(
  name: string,
  pieces: AsyncIterable<string>,
  path: string,
  onProgress: (lines: number) => void,
): Promise<void> {
  using database = new ScratchDatabase(path);
  const reader = new ScriptReader();
  let line = 1;
  let isEmpty = true;
  const load = (piece: string, isLast: boolean): void => {
    for (const statement of reader.read(piece, isLast)) {
      line = statement.line;
      isEmpty &&= /^pragma/i.test(statement.text);
      if (reportsDamage(statement)) throw new Error('sqlite3 could not dump the whole database');
      // Query plans use no statistics here, and the tables for them depend on the build of SQLite.
      if (!/^INSERT INTO "?sqlite_stat\d/.test(statement.text)) database.run(statement.text);
    }
  };
  try {
    // A dump fills sqlite_sequence even if the last table that needed it was dropped.
    database.run('create table t (id integer primary key autoincrement); drop table t');
    for await (const piece of pieces) {
      load(piece, false);
      if (reader.rest.length > lengthMax)
        throw new Error(`the next statement lacks a closing quote, or exceeds ${lengthMax / 2 ** 20} MiB`);
      onProgress(reader.line);
    }
    load('', true);
    if (isEmpty) throw new Error('the input is empty');
    if (database.isInTransaction) throw new Error('the input ends without COMMIT, so it may be truncated');
    // A script may have turned on WAL mode, which keeps commits outside the file.
    database.run('pragma journal_mode = off');
  } catch (error) {
    throw error instanceof CodedError ? error : notImportable(name, `line ${line}: ${messageOf(error)}`);
  }
}

/** sqlite3 reports what it could not read in comments, and may still end the dump with COMMIT. */
function reportsDamage({ text, preamble }: ScriptStatement): boolean {
  return text === 'ROLLBACK;' || /\/\*{4,} (CORRUPTION ERROR|ERROR:)/.test(preamble);
}
