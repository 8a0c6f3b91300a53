/** Tells which commands to reject when space is short. Only the leader asks, so the answer need not be deterministic. */

import type { CommandContext } from '@quorate/consensus/state-machine';
import { seededRandom } from '@quorate/core';
import { firstKeywordOf, isSavepoint } from './engine/allowed.ts';
import type { Budget } from './engine/limits.ts';
import { createdIfAbsent } from './migrations/statements.ts';
import type { Sql, SqlState } from './sql-state.ts';

const harmlessKeywords = new Set(['delete', 'drop', 'select', 'values', 'explain', 'pragma']);

/** An app takes the lock of Kysely's migrations at each start, and it has to start before it can delete anything. */
const migrationLock =
  /^update "[^"]+" set is_locked = (0|\(unixepoch\(\) \+ \d+\) \|\| \?2) where id = \?1 and /;

export function statementAddsData(text: string): boolean {
  if (migrationLock.test(text) || isSavepoint(text)) return false;
  const keyword = firstKeywordOf(text);
  return keyword === 'with' ? /\b(into|update)\b/i.test(text) : !harmlessKeywords.has(keyword);
}

function createsExisting(sql: Sql, text: string): boolean {
  const name = createdIfAbsent(text);
  return (
    name !== undefined && sql.get('select 1 from sqlite_schema where lower(name) = ?', name) !== undefined
  );
}

/** Runs the command up to its first statement that adds data, and keeps none of its changes. */
export function commandAddsData(
  state: SqlState,
  budget: Budget,
  command: (sql: Sql, context: CommandContext) => unknown,
): boolean {
  let addsData = false;
  const checked = (text: string): string => {
    addsData ||= statementAddsData(text) && !createsExisting(state.sql, text);
    if (addsData) throw new Error('there may be no space for this statement');
    return text;
  };
  const sql: Sql = {
    run: (text, ...values) => state.sql.run(checked(text), ...values),
    all: (text, ...values) => state.sql.all(checked(text), ...values),
    get: (text, ...values) => state.sql.get(checked(text), ...values),
  };
  try {
    state.tryWrite(() => command(sql, trialContext(state, 0)), budget);
  } catch {
    // A command that fails for another reason reports that when it is applied.
  }
  return addsData;
}

export function trialContext(state: SqlState, position: number): CommandContext {
  const { digest, timeMs } = state.pages.marks;
  const random = seededRandom((digest + position) >>> 0);
  return {
    position,
    timeMs,
    leaseTimeMs: 0,
    random: () => random.next(),
    notify: () => undefined,
  };
}
