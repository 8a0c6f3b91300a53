import { defineSqlMachine } from 'quorate/sql';

export default defineSqlMachine(
  { version: 1, schema: (sql) => sql.run('create table seats (seat integer primary key, name text)') },
  (sql) => ({
    apply({ seat, name }: { seat: number; name: string }) {
      if (sql.get('select 1 from seats where name = ?', name)) throw new Error('one seat per person');
      return sql.run('insert or ignore into seats values (?, ?)', seat, name).changes === 1;
    },
    query: (seat: number) => sql.get<{ name: string }>('select name from seats where seat = ?', seat)?.name,
  }),
);
