/** The SQL of `Database`: a command holds statements that take effect together, and a query holds one. */

import { failedStatementMessage } from '@quorate/consensus/format/recognized-texts';
import { statementAddsData } from './adds-data.ts';
import { limitExceeded, resultBytesMax, type SqlLimits, valuesMax } from './engine/limits.ts';
import { SqlError } from './engine/sql-error.ts';
import { bytesOfRow, type SqlResult, type SqlStatement } from './engine/values.ts';
import { createdIfAbsent } from './migrations/statements.ts';
import type { SqlMachine } from './sql-machine.ts';
import type { Sql } from './sql-state.ts';
import { type Commit, repeatSteps } from './transactions/steps.ts';

type Batch = { readonly statements: readonly SqlStatement[]; readonly limits: SqlLimits };

export type Write =
  | readonly SqlStatement[]
  | Batch
  /** Its caller waits for a turn if it is answered `busy`. Version 1 ignores the `op`. */
  | (Batch & { readonly op: 'write' })
  | Commit;

/** The commands about tickets have none. */
const statementsOf = (command: Write): readonly SqlStatement[] =>
  'limits' in command ? command.statements : 'op' in command ? [] : command;

type Machine = SqlMachine<Write, SqlStatement, SqlResult[], SqlResult>;

export const statementsOn = Object.assign((sql: Sql): Machine => new Statements(sql), {
  /** See `SqlState.getsOrderedValues`. */
  getsOrderedValues: true,
});

/** Each call gets a new instance, so this is a class and not a set of closures. */
class Statements implements Machine {
  readonly #sql: Sql;
  #resultBytes = 0;

  constructor(sql: Sql) {
    this.#sql = sql;
  }

  limitsOf(command: Write): SqlLimits | undefined {
    return 'limits' in command ? command.limits : undefined;
  }

  addsData(command: Write): boolean | undefined {
    const adding = statementsOf(command).filter(([text]) => statementAddsData(text));
    if (adding.length === 0) return false;
    // Only a trial shows whether the objects exist already.
    return adding.every(([text]) => createdIfAbsent(text) !== undefined) ? undefined : true;
  }

  apply(command: Write, { position }: { readonly position: number }): SqlResult[] {
    if ('seen' in command) return repeatSteps(this.#sql, command, position);
    const statements = statementsOf(command);
    return statements.map(this.#run, this);
  }

  query(statement: SqlStatement): SqlResult {
    return this.#run(statement);
  }

  #run(statement: SqlStatement, at = 0, batch?: readonly SqlStatement[]): SqlResult {
    try {
      if (statement.length - 1 > valuesMax)
        throw new SqlError('SQLITE_RANGE', `a statement takes at most ${valuesMax} values`);
      const result = this.#sql.run(...statement);
      // Otherwise a batch could commit with a result that is too large to send.
      this.#resultBytes += bytesOfRow(result.columns);
      for (const row of result.rows) this.#resultBytes += bytesOfRow(row);
      if (this.#resultBytes > resultBytesMax) throw limitExceeded('result');
      return result;
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      if (batch !== undefined && batch.length > 1) error.message = failedStatementMessage(at, error.message);
      // This is an ordinary answer. With a stack, the node would log it as a fault of the state machine.
      error.stack = '';
      throw error;
    }
  }
}
