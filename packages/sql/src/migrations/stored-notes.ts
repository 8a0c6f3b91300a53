/**
 * Keeps the notes of a guard in the database until its migration succeeds. A migration that is not atomic leaves its losses
 * behind when it fails or is killed, and its next run would otherwise take them for the original state.
 */
import { SqlError } from '../engine/sql-error.ts';
import type { SqlStatement } from '../engine/values.ts';
import { type Check, exists, type Notes, type StepwiseGuard } from './stepwise-guard.ts';

const table = 'quorate_migration_unfinished';

export function* loadNotes(notes: Notes): Check {
  if (!(yield* exists(table))) return;
  for (const [kind, name, value = null] of yield [`select * from ${table}`])
    notes[kind as keyof Notes].set(String(name), value);
}

export function storeNotes(notes: Notes): SqlStatement[] {
  const inserts = Object.entries(notes).flatMap(([kind, values]) =>
    Array.from(values, (note): SqlStatement => [`replace into ${table} values (?, ?, ?)`, kind, ...note]),
  );
  if (inserts.length === 0) return [];
  return [
    [`create table if not exists ${table} (kind, name, value, primary key (kind, name)) without rowid`],
    ...inserts,
  ];
}

export function* finishAndDropNotes(guard: StepwiseGuard): Check {
  try {
    yield* guard.finish();
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    throw new SqlError(
      error.code,
      `${error.message}. Its statements are not undone. To accept the loss, drop the table ${table}`,
    );
  }
  yield [`drop table if exists ${table}`];
}
