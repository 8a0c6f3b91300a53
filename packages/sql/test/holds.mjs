/** The SQL state machine in `killed-0.2.0/`. Its statements are part of that fixture, including their white space. */
import { defineSqlMachine } from '@quorate/sql';

const schema = 'create table holds (guest, dueMs, code default (random()), endedAt)';

export default defineSqlMachine({ version: 1, schema: (sql) => sql.run(schema) }, (sql) => ({
  apply(guest, { leaseTimeMs }) {
    sql.run('insert into holds (guest, dueMs) values (?, ?)', guest, leaseTimeMs + 100);
    if (guest === '') throw new Error('a guest needs a name');
  },
  query: () => sql.all('select guest, cast(code as text) code, endedAt from holds'),
  wakeAtMs: () => sql.get('select min(dueMs) ms from holds').ms ?? undefined,
  wake({ leaseTimeMs }) {
    sql.run(
      "update holds set dueMs = null, endedAt = datetime('now', 'subsec') where dueMs <= ?",
      leaseTimeMs,
    );
  },
}));
