/** Drizzle on a `Database`, through the callbacks of its driver `drizzle-orm/sqlite-proxy`. */

import { failedStatementIn } from '@quorate/consensus/format/recognized-texts';
import { CodedError } from '@quorate/core';
import type { Database, SqlCallOptions } from '../database.ts';
import { withoutLeadingComments } from '../engine/allowed.ts';
import { quotedName, type SqlParameter, type SqlResult, type SqlStatement } from '../engine/values.ts';
import { sendMigration } from '../migrations/guarded-batch.ts';
import type { SqlTransaction } from '../transactions/sql-transaction.ts';

/**
 * Returns the first two arguments of `drizzle`. `batch()` is atomic, but `transaction()` needs {@link drizzleDatabase}.
 *
 * @param options apply to each statement or batch
 */
export function drizzleCallbacks(database: Database, options?: SqlCallOptions) {
  const callbacks = [
    async (text: string, values: SqlParameter[], method: string) =>
      shaped(await database.execute(text, values, options), method),
    async (queries: { sql: string; params: SqlParameter[]; method: string }[]) => {
      const results = await database.batch(
        queries.map(({ sql, params }) => [sql, ...params]),
        options,
      );
      return results.map((result, at) => shaped(result, queries[at]?.method));
    },
  ] as const;
  // Only the releases that take other arguments read an option from the second one, and no query would work in them.
  Object.defineProperty(callbacks[1], 'logger', { get: rejectRelease });
  return callbacks;
}

function rejectRelease(): never {
  const line =
    'this release of Drizzle is not supported, because its sqlite-proxy takes executors, as in 1.0: install drizzle-orm@0.45';
  throw new CodedError('ERR_OPTION_INVALID', line, { option: 'drizzle' });
}

type Callbacks = ReturnType<typeof drizzleCallbacks>;
type Body = (within: object) => unknown;

/**
 * Returns an instance of Drizzle that has transactions.
 *
 * @param drizzle from `drizzle-orm/sqlite-proxy`. To type relational queries, pass `drizzle<typeof schema>`
 * @param options apply to each statement, batch or transaction
 */
export function drizzleDatabase<Config, Orm extends { transaction(...given: never[]): Promise<unknown> }>(
  database: Database,
  drizzle: (one: Callbacks[0], batch: Callbacks[1], config?: Config) => Orm,
  config?: Config,
  options?: SqlCallOptions,
): Orm {
  const [one, batch] = drizzleCallbacks(database, options);
  // The callbacks cannot tell whose statement they get, so each transaction and savepoint has an instance of its own.
  const runIn = (tx: SqlTransaction, body: Body): Promise<unknown> => {
    // What Drizzle sends before and after the function is its own BEGIN, and COMMIT or ROLLBACK.
    let isInBody = false;
    const run: Callbacks[0] = async (text, values, method) =>
      !isInBody && /^(begin|commit|rollback)$/.test(text)
        ? { rows: [] }
        : shaped(await tx.run(text, values), method);
    // Drizzle's own savepoints can overlap, and then roll back each other's writes.
    const transaction = (nested: Body) => tx.transaction((inner) => runIn(inner, nested));
    const marked = async (within: object): Promise<unknown> => {
      isInBody = true;
      try {
        return await body(Object.assign(within, { transaction }));
      } finally {
        isInBody = false;
      }
    };
    return drizzle(run, batch, config).transaction(marked as never);
  };
  const transaction = (body: Body) => database.transaction((tx) => runIn(tx, body), options);
  return Object.assign(drizzle(one, batch, config), { transaction });
}

/** For `get`, Drizzle expects the row itself, or undefined. */
function shaped(result: SqlResult, method: string | undefined): { rows: unknown[] } {
  return method === 'get' ? { rows: result.rows[0] as unknown[] } : result;
}

/** Drizzle ends each migration with this statement. */
const recordOfMigration = /^INSERT INTO `(.+)` \("hash", "created_at"\) VALUES\('(\w+)', '(\d+)'\)$/;

/**
 * Returns the second argument of Drizzle's `migrate`. Each migration is atomic, and runs once even if several processes
 * start at the same time.
 *
 * @param options apply to each migration; one that indexes or rebuilds a large table needs `limits`
 */
export function drizzleMigrator(
  database: Database,
  options?: SqlCallOptions,
): (texts: string[]) => Promise<void> {
  const migrate = (statements: readonly SqlStatement[]) =>
    sendMigration(statements, (guarded) => database.batch(guarded, options)).catch((error: unknown) => {
      throw withFailedStatement(error, statements);
    });
  return async (texts) => {
    const pending: SqlStatement[] = [];
    for (const text of texts.filter((one) => withoutLeadingComments(one) !== '')) {
      pending.push([text]);
      const [, name, ...record] = recordOfMigration.exec(text) ?? [];
      if (name === undefined) continue;
      const table = quotedName(name);
      const once = `create unique index if not exists ${quotedName(`${name}_once`)} on ${table} (hash, created_at)`;
      await migrate([...pending.splice(0), [once]]).catch(async (error: unknown) => {
        const recorded = await database.execute(
          `select 1 from ${table} where hash = ? and created_at = ?`,
          record,
          options,
        );
        if (recorded.rows.length === 0) throw error;
      });
    }
    if (pending.length > 0) await migrate(pending);
  };
}

/** Drizzle does not pass the names of its files, so only the statement shows which migration failed. */
function withFailedStatement(error: unknown, statements: readonly SqlStatement[]): unknown {
  if (!(error instanceof CodedError)) return error;
  const failed = failedStatementIn(error.message);
  const start = failed && statements[failed.index]?.[0].trim().slice(0, 200);
  if (start === undefined) return error;
  const message = `${error.message}\nThe migration was rolled back. The statement begins: ${start}`;
  return new CodedError(error.code, message, error.details);
}
