/**
 * Adds statements to a batch, so that a rebuild keeps what depends on its table, or else fails as a whole. The client adds
 * them, so logged commands keep their outcomes, and members of any release can run them.
 */

import { failedStatementIn, failedStatementMessage } from '@quorate/consensus/format/recognized-texts';
import { CodedError } from '@quorate/core';
import { firstKeywordOf } from '../engine/allowed.ts';
import type { SqlResult, SqlStatement } from '../engine/values.ts';
import {
  carrySequence,
  countDangling,
  findChangedRowids,
  findDangling,
  findLostTriggers,
  findLostUniqueIndexes,
  hasRows,
  listTriggers,
  listUniqueIndexes,
  summarizeRowids,
  withoutForeignKeys,
} from './losses.ts';
import { changeOf, resetsIndex, settingsOf, type TableChange, tokensOf } from './statements.ts';

type Batch = readonly SqlStatement[];
type Send = (statements: Batch) => Promise<SqlResult[]>;

/** This table exists only within the batch. Inserting a `loss` fails with that message. */
const notes = 'quorate_migration_notes';
const dropNotes = `drop table ${notes}`;
const note = (kind: string, query: string): string =>
  `insert into ${notes} select '${kind}', * from (${query})`;
const noted = (kind: string): string => `select value from ${notes} where kind = '${kind}'`;

export const isGuarded = (statements: Batch): boolean => statements.at(-1)?.[0] === dropNotes;

/** SQLite creates sqlite_sequence with the first table that needs it. */
const createSequences: Batch = [
  [`create table ${notes} (id integer primary key autoincrement)`],
  [dropNotes],
];
/** `?1` is the table in both. */
const noteSequence = `insert into ${notes} select 'sequence ' || ?1, seq from sqlite_sequence where lower(name) = ?1`;
const restoreSequence = `update sqlite_sequence set seq = value from ${notes}
  where lower(name) = ?1 and kind = 'sequence ' || ?1 and seq < value`;

/** Guards only a rebuild, because a batch may be one step of many, such as a load of children before their parents. */
export function sendBatch(statements: Batch, send: Send): Promise<SqlResult[]> {
  const needsGuard =
    statements.some(([text]) => firstKeywordOf(text) === 'drop') &&
    !isGuarded(statements) &&
    rebuildsIn(statements.map(([text]) => changeOf(text))).size > 0;
  return needsGuard ? sendMigration(statements, send) : send(statements);
}

/** The results, and the number of the statement in an error, refer to `statements`. */
export async function sendMigration(statements: Batch, send: Send): Promise<SqlResult[]> {
  const sent = guarded(statements);
  try {
    const own = new Set<SqlStatement | undefined>(statements);
    return (await send(sent)).filter((_, at) => own.has(sent[at]));
  } catch (error) {
    if (!(error instanceof CodedError) || error.code !== 'ERR_COMMAND_FAILED') throw error;
    const failed = failedStatementIn(error.message);
    if (failed === undefined) throw error;
    const at = statements.indexOf(sent[failed.index] as SqlStatement);
    const line =
      at < 0 ? `the check of the batch: ${failed.reason}` : failedStatementMessage(at, failed.reason);
    throw new CodedError(error.code, line, error.details);
  }
}

/** The position of each DROP of a table that was copied or is replaced, with the names of its copies. */
function rebuildsIn(changes: readonly (TableChange | undefined)[]): Map<number, string[]> {
  const rebuilds = new Map<number, string[]>();
  const copies = new Map<string, Set<string>>();
  const renamedAt = new Map(changes.map((change, at) => [change?.kind === 'rename' && change.table, at]));
  for (const [at, change] of changes.entries()) {
    if (change === undefined) continue;
    const { kind, table, sources } = change;
    for (const source of sources) copies.set(source, (copies.get(source) ?? new Set<string>()).add(table));
    if (kind !== 'drop') continue;
    if (copies.has(table) || (renamedAt.get(table) ?? 0) > at)
      rebuilds.set(at, [...(copies.get(table) ?? [])]);
    copies.delete(table);
  }
  return rebuilds;
}

/** The name that a dropped table has or had, if another table ends up with it. Without one, its triggers are meant to go. */
function successorOf(
  table: string,
  changes: readonly (TableChange | undefined)[],
  dropAt: number,
): string | undefined {
  const ofSchema = changes.map((change) =>
    change?.kind === 'insert' || change?.kind === 'modify' ? undefined : change,
  );
  const former = ofSchema.slice(0, dropAt).findLast((change) => change?.table === table)?.formerName;
  return [table, former ?? table].find((name) => {
    const last = ofSchema.findLast((change) => change?.table === name || change?.formerName === name);
    return last?.table === name && last.kind !== 'drop';
  });
}

function guarded(statements: Batch): Batch {
  const changes = statements.map(([text]) => changeOf(text));
  const switches = statements.map(([text]) => settingsOf(text).foreign_keys);
  const rebuilds = rebuildsIn(changes);
  if (rebuilds.size === 0 && !switches.includes(false)) return statements;
  const hasSequence = statements.some(
    ([text], at) => changes[at]?.kind === 'create' && tokensOf(text).includes('autoincrement'),
  );
  const lastResetAt = statements.findLastIndex(([text]) => resetsIndex(text));
  const after: SqlStatement[] = [];
  const unchecked = new Set<string>();
  let isOn = true;
  const body = statements.flatMap((statement, at): Batch => {
    const [change, copies] = [changes[at], rebuilds.get(at)];
    isOn = switches[at] ?? isOn;
    if (change === undefined || (isOn && change.kind !== 'drop')) return [statement];
    const { table } = change;
    unchecked.add(table);
    // drizzle-kit drops tables both before it turns foreign keys off and after it has turned them on again.
    const safe = isOn ? withoutForeignKeys(statement) : [statement];
    if (copies === undefined) return safe;
    // Only a table that was copied is known to exist.
    const condition = copies.length > 0 ? hasRows(table) : 'true';
    const before: SqlStatement[] = [];
    const successor = successorOf(table, changes, at);
    if (successor !== undefined && copies.length > 0 && at > lastResetAt) {
      before.push([note(`rowids ${at}`, summarizeRowids(table)), successor]);
      after.push([note('loss', findChangedRowids(successor, `(${noted(`rowids ${at}`)})`)), successor]);
    }
    if (successor !== undefined)
      before.push(
        [note('trigger', `${listTriggers} and ${condition}`), table],
        [note('index', `${listUniqueIndexes} and ${condition}`), table, successor],
      );
    if (hasSequence) {
      // The rows may pass through a table without a sequence.
      after.push([restoreSequence, table]);
      before.push([noteSequence, table], ...copies.map((copy) => carrySequence(table, copy)));
    }
    return [...before, ...safe];
  });
  const tables = JSON.stringify([...unchecked]);
  return [
    ...(hasSequence ? createSequences : []),
    // WITHOUT ROWID leaves last_insert_rowid() alone.
    [`create table ${notes} (kind, value, primary key (kind, value) on conflict ignore) without rowid`],
    [
      `create trigger ${notes} before insert on ${notes} when new.kind = 'loss' begin select raise(abort, new.value); end`,
    ],
    [note('dangling', countDangling), tables],
    ...body,
    ...after,
    [note('loss', findDangling(`(${noted('dangling')})`)), tables],
    [note('loss', findLostTriggers(noted('trigger')))],
    [note('loss', findLostUniqueIndexes(noted('index')))],
    [dropNotes],
  ];
}
