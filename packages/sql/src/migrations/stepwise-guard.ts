/** Guards a migration whose statements are known only one at a time: one of Kysely, a transaction, or `schema` of a state machine. */

import { CodedError } from '@quorate/core';
import { printableLines } from '@quorate/core/internal';
import { SqlError } from '../engine/sql-error.ts';
import { quotedName, type SqlResult, type SqlStatement, type SqlValue } from '../engine/values.ts';
import {
  countDangling,
  findChangedRowids,
  findDangling,
  findLostTriggers,
  findLostUniqueIndexes,
  findRulesToDrop,
  hasRows,
  listTriggers,
  listUniqueIndexes,
  summarizeRowids,
} from './losses.ts';
import { changeOf, defaultSettings, resetsIndex, settingsOf, sourcesIn, tokensOf } from './statements.ts';

/** Yields statements and receives their rows, so that it can run synchronously or not. It throws a loss as `SqlError`. */
export type Check<T = void> = Generator<SqlStatement, T, SqlValue[][]>;

/** For a client, which gets a loss as `ERR_COMMAND_FAILED`. */
export async function runCheck<T>(
  check: Check<T>,
  run: (statement: SqlStatement) => Promise<SqlResult>,
): Promise<T> {
  try {
    let step = check.next();
    while (!step.done) step = check.next((await run(step.value)).rows);
    return step.value;
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    throw new CodedError('ERR_COMMAND_FAILED', error.message, { code: error.code });
  }
}

const listActions = `select s.name, k."from" from sqlite_schema s, pragma_foreign_key_list(s.name) k
  where s.type = 'table' and lower(s.name) <> ?1 and lower(k."table") = ?1 and k.seq = 0
  and k.on_delete not in ('NO ACTION', 'RESTRICT')`;

/** By table, from before: its AUTOINCREMENT counter, its triggers and unique indexes (`rules`) as JSON, its broken references and its sum of rowids. */
export type Notes = Readonly<
  Record<'sequences' | 'triggers' | 'rules' | 'dangling' | 'rowids', Map<string, SqlValue>>
>;

export class StepwiseGuard {
  readonly settings = { ...defaultSettings };
  readonly notes: Notes = {
    sequences: new Map(),
    triggers: new Map(),
    rules: new Map(),
    dangling: new Map(),
    rowids: new Map(),
  };
  readonly #formerNames = new Map<string, string>();
  /** A DROP can be part of a rebuild only if its table was read, or another was created. */
  readonly #read = new Set<string>();
  #hasCreated = false;

  *before(text: string): Check {
    Object.assign(this.settings, settingsOf(text));
    for (const source of sourcesIn(tokensOf(text))) this.#read.add(source);
    if (resetsIndex(text)) for (const table of this.notes.rowids.keys()) this.notes.rowids.set(table, null);
    const change = changeOf(text);
    if (change === undefined) return;
    const { kind, table, formerName } = change;
    if (formerName !== undefined) this.#formerNames.set(table, formerName);
    this.#hasCreated ||= kind === 'create';
    if (!this.settings.foreign_keys) yield* this.#noteDangling(table);
    if (kind !== 'drop' || !(yield* exists(table))) return;
    if (this.settings.foreign_keys) {
      if (!this.#hasCreated && !this.#read.has(table)) return;
      yield* requireNoActions(table);
    }
    yield* this.#noteDangling(table);
    // A rebuild may begin by renaming the table out of the way.
    const former = this.#formerNames.get(table);
    yield* this.#noteDropped(table, former !== undefined && (yield* exists(former)) ? former : table);
  }

  /** For a migration that is not atomic: its DROP takes effect at once, and it may never reach `finish`. */
  *warnBefore(text: string): Check {
    const change = changeOf(text);
    if (change?.kind !== 'drop' || !this.#read.has(change.table) || !(yield* exists(change.table))) return;
    for (const [line] of yield [findRulesToDrop(change.table), change.table])
      process.emitWarning(printableLines(String(line)), 'QuorateWarning');
  }

  *finish(): Check {
    for (const [table, count] of this.notes.dangling)
      yield* rejectIfFound([findDangling('?2'), JSON.stringify([table]), count]);
    for (const [table, names] of this.notes.triggers)
      if (yield* exists(table))
        yield* rejectIfFound([findLostTriggers('select value from json_each(?)'), names]);
    for (const [table, sum] of this.notes.rowids)
      if (yield* exists(table)) yield* rejectIfFound([findChangedRowids(table, '?2'), table, sum]);
    for (const [table, last] of this.notes.sequences) {
      const line = `the migration rebuilds ${table}, which would then reuse the ids of deleted rows. Copy its value in sqlite_sequence too`;
      yield* rejectIfFound([
        'select ? from sqlite_sequence where lower(name) = ? and seq < ?',
        line,
        table,
        last,
      ]);
    }
    for (const [table, rules] of this.notes.rules)
      if (yield* exists(table))
        yield* rejectIfFound([findLostUniqueIndexes('select value from json_each(?)'), rules]);
  }

  *#noteDropped(table: string, successor: string): Check {
    const { triggers, rules, sequences, rowids } = this.notes;
    for (const [sum = null] of yield [summarizeRowids(table), successor])
      rowids.set(successor, rowids.get(successor) ?? sum);
    const add = (lists: Map<string, SqlValue>, rows: SqlValue[][]): void => {
      const earlier: SqlValue[] = JSON.parse(String(lists.get(successor) ?? '[]'));
      lists.set(successor, JSON.stringify([...new Set([...earlier, ...rows.flat()])]));
    };
    add(triggers, yield [`${listTriggers} and ${hasRows(table)}`, table]);
    add(rules, yield [`${listUniqueIndexes} and ${hasRows(table)}`, table, successor]);
    if (!(yield* exists('sqlite_sequence'))) return;
    for (const [last = null] of yield ['select seq from sqlite_sequence where lower(name) = ?', table])
      sequences.set(successor, last);
  }

  *#noteDangling(table: string): Check {
    if (this.notes.dangling.has(table)) return;
    for (const [count = 0] of yield [countDangling, JSON.stringify([table])])
      this.notes.dangling.set(table, count);
  }
}

export function* exists(table: string): Check<boolean> {
  return (yield ["select 1 from sqlite_schema where type = 'table' and lower(name) = ?", table]).length > 0;
}

function* requireNoActions(table: string): Check {
  for (const [child, column] of (yield [listActions, table]) as [string, string][]) {
    const line = `dropping ${table} would delete or change rows of ${child}. To keep them, run PRAGMA foreign_keys = OFF before it and ON after it. Otherwise, delete the rows of ${table} first`;
    const condition = `${quotedName(column)} not null and ${hasRows(table)}`;
    yield* rejectIfFound([`select ? from ${quotedName(child)} where ${condition} limit 1`, line]);
  }
}

function* rejectIfFound(query: SqlStatement): Check {
  for (const [line] of yield query) throw new SqlError('SQLITE_CONSTRAINT', String(line));
}
