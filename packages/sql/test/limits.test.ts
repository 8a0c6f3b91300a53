// @module-tag slow
import { expect, test } from 'vitest';
import type { Sql, SqlLimits } from '../src/index.ts';
import { replicaWith, withRows } from './replica.ts';

const doubling = Array.from(
  { length: 40 },
  (_, at) => `, c${at + 1} as not materialized (select x + x as x from c${at})`,
);

test.each([
  ['an endless query', 'work', `${withRows(-1)} select count(*) from n`],
  [
    'one endless step',
    'work',
    "select instr(printf('%.*c', 8000000, 'a'), printf('%.*c', 4000000, 'a') || 'b')",
  ],
  ['a sort of 2 GB', 'memory', `${withRows(2e5)} select zeroblob(10000) from n order by -x`],
  ['a write of 2 GB', 'memory', `${withRows(2e5)} insert into t select zeroblob(10000) from n`],
  [
    'a statement that cannot be prepared',
    'work',
    `with c0 as (select v as x from t) ${doubling.join('')} select * from c40`,
  ],
  ['a deep expression', 'nesting', `select ${Array(990).fill('random() % 2').join(' + ')}`],
  ['a large result', 'result', `${withRows(-1)} select zeroblob(10000) from n`],
  ['a large schema', 'schema', `create view v as select '${'x'.repeat(2 ** 20 - 50)}'`],
])('%s fails alone at the %s limit, even if the app catches that', (_, limit, text) => {
  const { apply, run, rows, state } = replicaWith('create table t (v)');
  const command = (sql: Sql): unknown => {
    sql.run("insert into t values ('undone')");
    try {
      return sql.run(text);
    } catch {
      return 'caught';
    }
  };
  const message = expect.stringContaining(`${limit} limit`);
  expect(() => apply(command)).toThrow(
    expect.objectContaining({ code: 'SQLITE_LIMIT', details: { limit }, message }),
  );
  run("insert into t values ('kept')");
  expect([rows('select * from t'), state.fault]).toEqual([[['kept']], undefined]);
});

test('the same command is the first to fail, whatever a replica has cached', async () => {
  const fill = `${withRows(5_000)} insert into t select randomblob(1000) from n`;
  const { apply, rows, machine } = replicaWith('create table t (v)', fill);
  const scan = 'select max(v) from t';
  const statementsThatFit = (): number => {
    let count = 0;
    const command = (sql: Sql): never => {
      for (sql.run(scan); ; count++) sql.run('select 1');
    };
    expect(() => apply(command)).toThrow(/work limit/);
    return count;
  };
  rows(scan);
  const whenCached = statementsThatFit();
  await machine.restore(machine.snapshot());
  expect(statementsThatFit()).toBe(whenCached);
});

test('a command that moves to a new engine keeps what the app has seen', () => {
  const { apply, rows } = replicaWith('create table t (k unique, v)');
  const seen = apply((sql) => {
    const bytes = Uint8Array.of(1);
    const inserted = sql.run('insert into t values (random(), ?) returning *', bytes).rows;
    bytes[0] = 2;
    expect(() => sql.run('insert into t select * from t')).toThrow(/UNIQUE/);
    expect(sql.get(`${withRows(200_000)} select count(*) c from n`)).toEqual({ c: 200_000 });
    return inserted;
  });
  expect(rows('select * from t')).toEqual(seen);
});

test('views that only one replica has resolved do not change the outcome of a command', async () => {
  const terms = Array.from({ length: 7_000 }, (_, at) => `abs(${at})`);
  const { apply, rows, run, machine } = replicaWith(`create view v0 as select 1 x where 1 in (${terms})`);
  apply((sql) => {
    for (let at = 1; at <= 40; at++) sql.run(`create view v${at} as select x from v${at - 1}`);
  });
  for (let at = 0; at <= 40; at += 2) expect(() => rows(`select absent from v${at}`)).toThrow();
  expect(() => run('select absent from v40')).toThrow(/work limit/);
  await machine.restore(machine.snapshot());
  expect(() => run('select absent from v40')).toThrow(/work limit/);
});

test('a command carries its own limits, and the next one has the usual ones', () => {
  const { apply, rows } = replicaWith('create table t (v)');
  const runWith =
    (text: string, limits: unknown = {}) =>
    () =>
      apply(Object.assign((sql: Sql) => sql.run(text).changes, { limits: limits as SqlLimits }));
  const count = `${withRows(1e6)} insert into t select count(*) from n`;
  const sort = `${withRows(150)} select x, zeroblob(1e6) from n order by -x limit 1 offset 149`;
  expect(runWith(count, { work: 3 })()).toBe(1);
  expect(runWith(count)).toThrow(/work limit of 1 billion .* limits\.work, up to 100/);
  expect(runWith(sort, { work: 9, memoryMiB: 256 })()).toBe(0);
  expect(runWith(sort, { work: 9 })).toThrow(/memory limit of 128 MiB.* limits\.memoryMiB, up to 2000/);
  for (const limits of [{ work: 0 }, { work: 101 }, { work: 1.5 }, { memoryMiB: 64 }, { stack: 1 }, 7, null])
    expect(runWith('delete from t', limits)).toThrow(expect.objectContaining({ code: 'ERR_OPTION_INVALID' }));
  expect(rows('select v from t')).toEqual([[1e6]]);
});
