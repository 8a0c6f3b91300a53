/** Replicated SQLite, in a named group. */

import { databaseMachine } from '@quorate/cluster/app/app-modules';
import type { GroupSource } from '@quorate/cluster/groups/group-source';
import type { OpenGroupOptions } from '@quorate/cluster/groups/named-groups';
import { processServices } from '@quorate/cluster/groups/service-registry';
import type { QueryOptions } from '@quorate/consensus/client/queries';
import { type CallOptions, callTimeoutMsDefault } from '@quorate/consensus/client/waiting-call';
import { CodedError, optionInvalid } from '@quorate/core';
import { copyOfOptions } from '@quorate/core/internal';
import { DatabaseGroup, databaseService } from './database-group.ts';
import { firstKeywordOf, mayBeQuery } from './engine/allowed.ts';
import { budgetOf, type SqlLimits } from './engine/limits.ts';
import {
  objectsOf,
  type SqlNamedValues,
  type SqlParameters,
  type SqlResult,
  type SqlRow,
  type SqlStatement,
} from './engine/values.ts';
import { isGuarded, sendBatch } from './migrations/guarded-batch.ts';
import { limitsWithChecks } from './migrations/losses.ts';
import { settingsOf } from './migrations/statements.ts';
import { statementOf, statementOfBatch } from './named-values.ts';
import { runScript } from './scripts/run-script.ts';
import { readAll, readInPieces, rowsOf } from './side/long-reads.ts';
import type { SqlTransaction } from './transactions/sql-transaction.ts';
import { Writers } from './transactions/writers.ts';

// A member has to run its replicas even if its own process never opens the database.
processServices.add(databaseService);

/** The options of {@link Database.open}. */
export type DatabaseOptions = Omit<OpenGroupOptions, 'stateMachine' | 'version'>;

/** The options of a call that may write. */
export interface SqlCallOptions extends CallOptions {
  /** Raises the limits of a command, but never those of a query. The default of `timeoutMs` is multiplied by `work`. */
  readonly limits?: SqlLimits;
}

/** By group and by `Database`. All handles of a group share them. */
const allWriters = new WeakMap<object, Writers>();

export const writersOf = (database: Database): Writers => allWriters.get(database) as Writers;

/**
 * A replicated SQLite database. A statement that fails rejects with `ERR_COMMAND_FAILED`, has SQLite's code in
 * `details.code`, and changes nothing. The other errors are those of `propose` and `query` of a group.
 */
export class Database {
  readonly #group: DatabaseGroup;
  readonly #writers: Writers;

  /** Opens the database in the group of this name, and creates it if there is none. */
  static async open(cluster: GroupSource, name: string, options: DatabaseOptions = {}): Promise<Database> {
    const calls = await cluster.openGroup(name, { ...options, stateMachine: databaseMachine.key });
    return new Database(new DatabaseGroup(cluster, calls), calls);
  }

  private constructor(group: DatabaseGroup, calls: object) {
    this.#group = group;
    this.#writers = allWriters.get(calls) ?? new Writers(group);
    allWriters.set(calls, this.#writers).set(this, this.#writers);
  }

  /** Runs a statement that only reads, on one replica. It is linearizable by default, and may run until `timeoutMs`. */
  async query<Row = SqlRow>(
    text: string,
    values: SqlParameters = [],
    options?: Omit<QueryOptions, 'wait'>,
  ): Promise<Row[]> {
    const statement = statementOf(text, values);
    requireNoSetting(text);
    return objectsOf(await readAll(this.#group, statement, copyOfOptions(options)));
  }

  /** Like `query`, for any number of rows, which are all of one moment. `timeoutMs` limits each wait for further rows. */
  stream<Row = SqlRow>(
    text: string,
    values: SqlParameters = [],
    options?: Omit<QueryOptions, 'wait'>,
  ): AsyncGenerator<Row, void, undefined> {
    try {
      const statement = statementOf(text, values);
      requireNoSetting(text);
      return rowsOf<Row>(readInPieces(this.#group, statement, copyOfOptions(options)), options?.signal);
    } catch (error) {
      return failingAtFirstRow(error);
    }
  }

  /** Runs a statement on all replicas, and resolves once it is durable. */
  async run(text: string, values: SqlParameters = [], options?: SqlCallOptions): Promise<SqlResult> {
    const statement = statementOf(text, values);
    requireNoSetting(text);
    return (await this.#propose([statement], copyOfSqlOptions(options)))[0] as SqlResult;
  }

  /** Runs the statements in one transaction: if one of them fails, none takes effect. */
  async batch(
    statements: readonly (SqlStatement | readonly [text: string, values: SqlNamedValues])[],
    options?: SqlCallOptions,
  ): Promise<SqlResult[]> {
    if (!Array.isArray(statements) || !statements.every(Array.isArray))
      throw optionInvalid('statements', statements, 'an array of arrays, each with a text and its values');
    const own = copyOfSqlOptions(options);
    return sendBatch(
      statements.map(([text, ...values]) => statementOfBatch(text, values)),
      (guarded) =>
        this.#propose(guarded, isGuarded(guarded) ? { ...own, limits: limitsWithChecks(own?.limits) } : own),
    );
  }

  /**
   * Runs a script in one transaction, and returns a result for each statement except its own BEGIN and COMMIT. The error of
   * a statement has its line in `details.line`.
   */
  exec(text: string, options?: SqlCallOptions): Promise<SqlResult[]> {
    const own = copyOfSqlOptions(options);
    return runScript(text, (statements) => this.batch(statements, own));
  }

  /**
   * Calls `run` once, while the other writers of this database wait. Commits if it resolves, and rolls back if it throws.
   *
   * @param options `timeoutMs` includes the wait for other writers, and defaults to 30,000. `limits` apply to each write.
   */
  transaction<T>(run: (tx: SqlTransaction) => T | PromiseLike<T>, options?: SqlCallOptions): Promise<T> {
    return this.#writers.transaction(run, copyOfSqlOptions(options));
  }

  /** For a statement of unknown kind: like `run`, but one that only reads does not go through the log. */
  async execute(text: string, values: SqlParameters = [], options?: SqlCallOptions): Promise<SqlResult> {
    const statement = statementOf(text, values);
    const own = copyOfSqlOptions(options);
    if (mayBeQuery(text, own?.limits)) {
      try {
        return await readAll(this.#group, statement, withoutLimits(own));
      } catch (error) {
        if (sqlCodeOf(error) !== 'SQLITE_READONLY') throw error;
      }
    }
    requireNoSetting(text);
    return (await this.#propose([statement], own))[0] as SqlResult;
  }

  #propose(statements: readonly SqlStatement[], options: SqlCallOptions | undefined): Promise<SqlResult[]> {
    if (options?.limits === undefined)
      return this.#writers.write({ op: 'write', statements, limits: {} }, withoutLimits(options));
    const { limits, timeoutMs, ...rest } = options;
    const defaultMs = (callTimeoutMsDefault * budgetOf(limits).work) / 1e9;
    return this.#writers.write(
      { op: 'write', statements, limits },
      { ...rest, timeoutMs: timeoutMs ?? defaultMs },
    );
  }
}

export function withoutLimits(options: SqlCallOptions | undefined): CallOptions | undefined {
  if (!('limits' in Object(options))) return options;
  const { limits: _, ...rest } = options as SqlCallOptions;
  return rest;
}

/** SQLite's code, if this is the error of a statement. */
export function sqlCodeOf(error: unknown): unknown {
  return error instanceof CodedError && error.code === 'ERR_COMMAND_FAILED'
    ? error.details['code']
    : undefined;
}

/** Rejects a pragma that is sent alone, because the caller would rely on a setting that has already ended. */
export function requireNoSetting(text: string): void {
  if (!/pragma/i.test(text) || firstKeywordOf(text) !== 'pragma') return;
  const settings = settingsOf(text);
  if (settings.foreign_keys !== false && !settings.legacy_alter_table) return;
  const what = settings.legacy_alter_table ? 'legacy_alter_table can be on' : 'foreign keys can be off';
  const line = `${what} only within one command or batch, or one migration: put the pragma there`;
  throw new CodedError('ERR_COMMAND_FAILED', line, { code: 'SQLITE_MISUSE' });
}

function copyOfSqlOptions(options: SqlCallOptions | undefined): SqlCallOptions | undefined {
  const copy = copyOfOptions(options);
  return copy === options || copy?.limits === undefined
    ? copy
    : { ...copy, limits: copyOfOptions(copy.limits) };
}

/** A stream reports invalid arguments to its loop, like every other failure. */
async function* failingAtFirstRow(error: unknown): AsyncGenerator<never, void, undefined> {
  yield await Promise.reject(error);
}
