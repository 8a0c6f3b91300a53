/** The writes of a transaction. They run first in its draft, and again on all replicas when it commits. */
import { asSavepoint, isSavepoint } from '../engine/allowed.ts';
import type { Connection } from '../engine/connection.ts';
import type { SqlLimits } from '../engine/limits.ts';
import { SqlError } from '../engine/sql-error.ts';
import { checkedValue, digestWith, type SqlResult, type SqlStatement } from '../engine/values.ts';
import { errorOf, type Failure, failureOf } from '../side/failure.ts';
import type { Sql } from '../sql-state.ts';

export interface Commit {
  readonly op: 'commit';
  /** See `Turn.position`. */
  readonly turn: number;
  readonly ticket: string;
  /** Including those that have failed, because OR FAIL keeps what it has written. */
  readonly statements: readonly SqlStatement[];
  /** For each statement, the digest of the outcome that the caller has seen. */
  readonly seen: readonly number[];
  readonly limits: SqlLimits;
}

export type Outcome = SqlResult | Failure;

/** @param ordinal seeds `random()`. A write has the same one in the commit. */
export function runStep(
  connection: Connection,
  [text, ...values]: SqlStatement,
  ordinal: number,
  mayWrite = true,
): Outcome {
  connection.engine.seed[3] = ordinal;
  return outcomeOf(() =>
    connection.run(text, isSavepoint(text) ? asSavepoint : values.map(checkedValue), mayWrite),
  );
}

function outcomeOf(run: () => SqlResult): Outcome {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    return failureOf(error);
  }
}

export function digestOf(outcome: Outcome): number {
  if ('code' in outcome) return digestWith(0, outcome.code);
  return [outcome.changes, outcome.lastId, ...outcome.rows.flat()].reduce<number>(digestWith, 1);
}

/** @param position is not that of the turn in a trial, which has other random values and so compares nothing */
export function repeatSteps(sql: Sql, { statements, seen, turn }: Commit, position: number): SqlResult[] {
  for (const [at, [text, ...values]] of statements.entries()) {
    const outcome = outcomeOf(() => sql.run(text, ...(isSavepoint(text) ? [asSavepoint as never] : values)));
    // The engine throws this failure again instead of committing.
    if ('code' in outcome && outcome.code === 'SQLITE_LIMIT') break;
    if (position === turn && digestOf(outcome) !== seen[at])
      throw errorOf({
        code: 'SQLITE_INTERNAL',
        message: `write ${at + 1} had another result at the commit, so the transaction was rolled back`,
      });
  }
  return [];
}
