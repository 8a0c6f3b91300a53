/** Runs a script as one guarded batch, so members of any release can apply it. */

import { failedStatementIn } from '@quorate/consensus/format/recognized-texts';
import { CodedError, optionInvalid } from '@quorate/core';
import { firstKeywordOf } from '../engine/allowed.ts';
import type { SqlResult, SqlStatement } from '../engine/values.ts';
import { sendMigration } from '../migrations/guarded-batch.ts';
import { settingsOf, tokensOf } from '../migrations/statements.ts';
import { type ScriptStatement, statementsIn } from './script-reader.ts';

export async function runScript(
  script: string,
  send: (statements: readonly SqlStatement[]) => Promise<SqlResult[]>,
): Promise<SqlResult[]> {
  if (typeof script !== 'string') throw optionInvalid('text', script, 'a string with SQL statements');
  const statements = withoutTransactions(statementsIn(script));
  const batch = statements.map(({ text }): SqlStatement => [text]);
  if (batch.some(([text]) => settingsOf(text).foreign_keys === false))
    batch.push(['pragma foreign_keys = on']);
  try {
    return (await sendMigration(batch, send)).slice(0, statements.length);
  } catch (error) {
    if (!(error instanceof CodedError) || error.code !== 'ERR_COMMAND_FAILED') throw error;
    const named = failedStatementIn(error.message);
    const failed = batch.length === 1 ? statements[0] : named && statements[named.index];
    throw failed === undefined
      ? error
      : failureAt(failed.line, named?.reason ?? error.message, error.details);
  }
}

function failureAt(line: number, why: string, details: object = { code: 'SQLITE_MISUSE' }): CodedError {
  return new CodedError('ERR_COMMAND_FAILED', `line ${line}: ${why}`, { ...details, line });
}

const beginOrCommit = /^(begin( deferred| immediate| exclusive)?|commit|end)( transaction)?( ;)?$/;

/** The whole script is one transaction. Its own BEGIN and COMMIT must still match, or it may have been truncated. */
function withoutTransactions(statements: readonly ScriptStatement[]): ScriptStatement[] {
  let begunAt: number | undefined;
  const kept = statements.filter(({ text, line }) => {
    const keyword = firstKeywordOf(text);
    if (text.startsWith('.')) throw failureAt(line, 'a dot command of the sqlite3 shell is not SQL');
    if (/^(rollback|savepoint|release)$/.test(keyword))
      throw failureAt(line, `a script is atomic, so it cannot use ${keyword.toUpperCase()}`);
    if (!/^(begin|commit|end)$/.test(keyword)) return true;
    if (!beginOrCommit.test(tokensOf(text).join(' ')))
      throw failureAt(line, `expected a semicolon after ${keyword.toUpperCase()}`);
    if (keyword !== 'begin' && begunAt === undefined) throw failureAt(line, 'COMMIT has no BEGIN');
    if (keyword === 'begin' && begunAt !== undefined) throw failureAt(begunAt, 'BEGIN has no COMMIT');
    begunAt = keyword === 'begin' ? line : undefined;
    return false;
  });
  if (begunAt !== undefined) throw failureAt(begunAt, 'BEGIN has no COMMIT, so the script may be truncated');
  return kept;
}
