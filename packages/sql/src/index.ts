/** Replicated SQLite, and state machines that keep their state in it. */

export { drizzleDatabase, drizzleMigrator } from './adapters/drizzle.ts';
export { type KyselyModule, kyselyDialect } from './adapters/kysely.ts';
export { Database, type DatabaseOptions, type SqlCallOptions } from './database.ts';
export type { SqlLimits } from './engine/limits.ts';
export { SqlError } from './engine/sql-error.ts';
export type {
  SqlNamedValues,
  SqlParameter,
  SqlParameters,
  SqlResult,
  SqlRow,
  SqlStatement,
  SqlValue,
} from './engine/values.ts';
export { defineSqlMachine, type SqlMachine, type SqlMachineOptions } from './sql-machine.ts';
export type { Sql } from './sql-state.ts';
export type { SqlTransaction } from './transactions/sql-transaction.ts';
