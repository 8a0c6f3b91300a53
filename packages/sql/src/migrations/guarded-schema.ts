/** Guards the trial of an upgrade. The real run is unguarded, because a logged upgrade must replay as it ran. */
import { requireNumbersInOrder } from '../named-values.ts';
import { requireSynchronous, type Sql } from '../sql-state.ts';
import { type Check, StepwiseGuard } from './stepwise-guard.ts';

/** @throws SqlError if `schema` loses something, even if it catches errors */
export function trySchema(sql: Sql, schema: (sql: Sql) => unknown): void {
  const guard = new StepwiseGuard();
  const failures: unknown[] = [];
  const run = (check: Check): void => {
    try {
      for (let step = check.next(); !step.done; ) step = check.next(sql.run(...step.value).rows);
    } catch (error) {
      failures.push(error);
    }
  };
  const checked = (text: string, values: readonly unknown[]): string => {
    // The real run may be at a higher level than its trial.
    requireNumbersInOrder(text, values);
    run(guard.before(text));
    return text;
  };
  requireSynchronous(
    schema({
      run: (text, ...values) => sql.run(checked(text, values), ...values),
      all: (text, ...values) => sql.all(checked(text, values), ...values),
      get: (text, ...values) => sql.get(checked(text, values), ...values),
    }),
  );
  run(guard.finish());
  if (failures.length > 0) throw failures[0];
}
