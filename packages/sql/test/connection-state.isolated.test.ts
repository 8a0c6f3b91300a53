// @module-tag slow
/** Nothing of a connection or its engine gets into the outcome of a command. */
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test, vi } from 'vitest';
import { Connection } from '../src/engine/connection.ts';
import { Engine } from '../src/engine/engine.ts';
import { replicaWith, withRows } from './replica.ts';

function outcomeOf(call: () => unknown): unknown {
  try {
    return call();
  } catch (error) {
    return error;
  }
}

const sameNames = `select ${Array(7).fill('1 id')}`;
const schema = [
  `create view v as ${sameNames}`,
  'create virtual table f using fts5(a, n)',
  "insert into f values ('x y', 1)",
  'create virtual table of_view using fts5(id, content = v, content_rowid = id)',
  `create table numbers as ${withRows(20)} select x f, x id from n`,
  'create view joined as select id from f left join numbers using (f)',
  'create virtual table of_cursor using fts5(f, content = f)',
];

test.each([
  [`select random(), * from (${sameNames})`, undefined],
  ['select * from v', 'select absent from v'],
  ['select * from v', 'select * from of_view'],
  ["select name from pragma_table_info('v')", undefined],
  ['select f from f', undefined],
  ["select bm25(n) from f('x')", undefined],
  ['select id from f left join numbers using (f)', undefined],
  ["select f from f('*id')", undefined],
  ['select * from joined', undefined],
  ['select * from of_cursor', undefined],
])('%s does not depend on a query that only one replica has answered (%#)', (text, query) => {
  const [asked, other] = [replicaWith(...schema), replicaWith(...schema)];
  outcomeOf(() => asked.rows(query ?? text));
  expect(asked.run(text)).toEqual(other.run(text));
});

test('FTS5 does not tell how often it has read its index', () => {
  expect(() => replicaWith(...schema).run("select f from f('*reads')")).toThrow(/unknown special query/);
});

test.each(['total_changes()', 'changes()', "fts5_locale('en', 'x')"])(
  '%s cannot be called through a constraint that ALTER TABLE has added',
  (call) => {
    const { run } = replicaWith('create table t (a)', `alter table t add b check (${call} not null)`);
    expect(() => run('insert into t values (1, 1)')).toThrow(/the function \w+\(\) is not allowed/);
    run('alter table t drop b');
    expect(run('insert into t values (1)').changes).toBe(1);
  },
);

test('an error quotes only the beginning of a large value', () => {
  const error = outcomeOf(() => replicaWith().run("select json_extract('{}', ?)", 'x'.repeat(1e5)));
  expect((error as Error).message.length).toBe(1_000);
});

test('an error does not keep its engine in memory', async () => {
  const fail = () => {
    const connection = new Connection(new Engine(), replicaWith().state.pages);
    return [
      outcomeOf(() => connection.run('select absent', [], false)),
      new WeakRef(connection.engine),
    ] as const;
  };
  const [error, engine] = fail();
  await setImmediate();
  setFlagsFromString('--expose-gc');
  const isCollected = (): boolean => {
    runInNewContext('gc')();
    return engine.deref() === undefined;
  };
  // V8 keeps a closure alive while it optimizes it in the background, so one collection may be too early.
  await expect.poll(isCollected, { timeout: 20_000 }).toBe(true);
  expect(error).toMatchObject({ code: 'SQLITE_ERROR' });
});

test('small blobs count towards the result limit with the memory that they take', () => {
  const text = `${withRows(1_000)} select ${Array(100).fill("x'01'")} from n`;
  expect(() => void replicaWith().rows(text)).toThrow(/result limit/);
});

test('a row that repeats a large value fails before all copies are in the heap', () => {
  const { rows } = replicaWith();
  using copies = vi.spyOn(Buffer.prototype, 'toString');
  expect(() => void rows(`select ${Array(100).fill('?1')}`, 'x'.repeat(2 ** 20))).toThrow(/result limit/);
  expect(copies.mock.results.filter(({ value }) => value.length === 2 ** 20).length).toBe(17);
});
