/** What the function of a transaction gets. */

import { UnseenWrites } from '@quorate/consensus/client/unseen-writes';
import type { Clock } from '@quorate/core';
import { checkNoOptions } from '@quorate/core/internal';
import { firstKeywordOf } from '../engine/allowed.ts';
import { objectsOf, type SqlParameters, type SqlResult, type SqlRow } from '../engine/values.ts';
import { failed } from '../side/failure.ts';
import { enclosing } from './enclosing.ts';
import type { OpenTransaction } from './open-transaction.ts';

/**
 * An open transaction. Its statements run in the order of the calls. It can continue after one has failed, but is rolled
 * back if its function returns without having seen that error.
 */
export interface SqlTransaction {
  /** Runs any statement, and returns its rows as objects. */
  query<Row = SqlRow>(text: string, values?: SqlParameters): Promise<Row[]>;
  /** Runs any statement. Its changes are durable only once the transaction has resolved. */
  run(text: string, values?: SqlParameters): Promise<SqlResult>;
  /** Calls `run` in a savepoint, which is rolled back if it throws. */
  transaction<T>(run: (tx: SqlTransaction) => T | PromiseLike<T>): Promise<T>;
}

type Run = OpenTransaction['run'];
type Scope = { readonly isOpen: boolean };

const whereOptionsBelong = 'pass options to db.transaction';

/** Gives `body` a `tx` that ends with it, so that no late statement outlives the rollback of its savepoint. */
export async function withTransaction<T>(
  runInParent: Run,
  clock: Clock,
  body: (tx: SqlTransaction) => T | PromiseLike<T>,
  savepoints: Scope[] = [],
): Promise<T> {
  let [hasEnded, hasSavepoint] = [false, false];
  const run: Run = (text, values) =>
    hasEnded
      ? Promise.reject(
          failed({
            code: 'SQLITE_MISUSE',
            message: 'tx is used after its function has ended: await each statement',
          }),
        )
      : runInParent(text, values);
  const runOwn = async (text: string, values?: SqlParameters, surplus?: unknown): ReturnType<Run> => {
    checkNoOptions('a statement of tx', surplus, whereOptionsBelong);
    const isConcurrent = hasSavepoint && !enclosing.getStore()?.includes(savepoints.at(-1) as Scope);
    if (isConcurrent && firstKeywordOf(text) !== 'select')
      throw failed({
        code: 'SQLITE_MISUSE',
        message: 'a concurrent savepoint could roll this statement back: await the savepoint first',
      });
    return run(text, values);
  };
  const transaction: SqlTransaction['transaction'] = async (nested, surplus?: unknown) => {
    checkNoOptions('tx.transaction', surplus, whereOptionsBelong);
    // Otherwise the rollback of one would silently undo writes of the other.
    if (hasSavepoint)
      throw failed({
        code: 'SQLITE_MISUSE',
        message: 'savepoints cannot overlap: await each one, and nest them through the inner tx',
      });
    const scope = { isOpen: true };
    const name = `quorate_${savepoints.push(scope)}`;
    hasSavepoint = true;
    try {
      await run(`savepoint ${name}`);
      return await enclosing
        .run([...(enclosing.getStore() ?? []), scope], () => withTransaction(run, clock, nested, savepoints))
        .catch((error: unknown) => run(`rollback to ${name}`).then(() => Promise.reject(error)))
        .finally(() => run(`release ${name}`));
    } finally {
      hasSavepoint = scope.isOpen = false;
      savepoints.splice(savepoints.indexOf(scope), 1);
    }
  };
  try {
    const statements = new UnseenWrites();
    const result = await body({
      run: (text, values, surplus?: unknown) => statements.track(runOwn(text, values, surplus)),
      transaction,
      query: <Row>(text: string, values?: SqlParameters, surplus?: unknown) =>
        statements.track(runOwn(text, values, surplus).then((rows) => objectsOf<Row>(rows))),
    });
    const failure = hasSavepoint ? undefined : await statements.failure(clock);
    if (failure !== undefined) throw failure.reason;
    if (hasSavepoint)
      throw failed({
        code: 'SQLITE_MISUSE',
        message: 'the function has returned before its savepoint ended: await it',
      });
    return result;
  } finally {
    hasEnded = true;
  }
}
