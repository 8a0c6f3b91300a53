/** One instance of an SQL state machine whose commands and queries are functions. */

import { pagedKey } from '../../consensus/src/state/machine-extensions.ts';
import { defineSqlMachine, type Sql, type SqlLimits, type SqlParameter } from '../src/index.ts';
import type { SqlState } from '../src/sql-state.ts';

type Call = ((sql: Sql) => unknown) & { readonly limits?: SqlLimits };

const definition = defineSqlMachine<Call, Call, unknown>({ version: 1 }, (sql) => ({
  limitsOf: (call) => call.limits,
  apply: (call) => call(sql),
  query: (call) => call(sql),
}));

export const contextAt = (position: number) => ({ position, timeMs: 1e12, random: () => 0 });

/** The beginning of a statement in which the table `n` has so many rows; -1 for no end. */
export const withRows = (count: number): string =>
  `with recursive n(x) as (select 1 union all select x + 1 from n limit ${count})`;

export function replicaWith(...schema: string[]) {
  const machine = definition.create();
  let position = 0;
  const apply = <T>(call: (sql: Sql) => T) => machine.apply(call, contextAt(++position)) as T;
  const run = (text: string, ...values: SqlParameter[]) => apply((sql) => sql.run(text, ...values));
  const rows = (text: string, ...values: SqlParameter[]) =>
    machine.query((sql) => sql.run(text, ...values).rows);
  for (const text of schema) run(text);
  return { machine, apply, run, rows, state: Reflect.get(machine, pagedKey) as SqlState };
}
