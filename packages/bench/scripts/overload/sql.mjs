/** Counters in a table of 10,000 rows without an index, so that each update scans it. */
import { defineSqlMachine } from '@quorate/sql';

const table = `create table counters as
  with recursive n(i) as (select 0 union all select i + 1 from n where i < 9999)
  select 'counter-' || i as name, 0 as count from n`;

export default defineSqlMachine({ version: 1, schema: (sql) => sql.run(table) }, (sql) => ({
  apply: ([, name]) => sql.run('update counters set count = count + 1 where name = ?', name),
  query: (name) => sql.get('select count from counters where name = ?', name),
}));
