/** The same state machine as `rows-in-map.ts`, in SQLite. */
import { defineSqlMachine } from '@quorate/sql';
import { type RowsCommand, rowsOf } from './rows-in-map.ts';

export default defineSqlMachine<RowsCommand, number, void, unknown>(
  { version: 1, schema: (sql) => sql.run('create table t (id integer primary key, body)') },
  (sql) => ({
    apply(command) {
      for (const row of rowsOf(command))
        sql.run('insert into t values (?, ?) on conflict do update set body = excluded.body', ...row);
    },
    query: (id) => sql.get('select body from t where id = ?', id)?.['body'],
  }),
);
