/** Answers with a random id from its first schema. */
import { defineSqlMachine } from '@quorate/sql';

export default defineSqlMachine(
  { version: 1, schema: (sql) => sql.run('create table t as select hex(randomblob(8)) id') },
  (sql) => ({ apply: () => undefined, query: () => sql.get('select id from t').id }),
);
