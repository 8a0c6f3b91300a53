import { expect, test } from 'vitest';
import { pagedKey } from '../../consensus/src/state/machine-extensions.ts';
import database from '../src/database-machine.ts';
import { defineSqlMachine, type Sql } from '../src/index.ts';
import { statementOf, statementOfBatch } from '../src/named-values.ts';
import { contextAt, replicaWith } from './replica.ts';

const difference = (sql: Sql) => sql.get('select :b - :a v', { a: 1, b: 3 });

test('a command can name its values from level 4, and a query always', () => {
  const { machine, apply, state } = replicaWith();
  state.pages.marks = { ...state.pages.marks, level: 3 };
  expect(() => apply(difference)).toThrow(expect.objectContaining({ code: 'SQLITE_MISMATCH' }));
  expect(machine.query(difference)).toEqual({ v: 2 });
  state.pages.marks = { ...state.pages.marks, level: 4 };
  expect(apply(difference)).toEqual({ v: 2 });
});

test('the first schema can name its values', () => {
  const definition = defineSqlMachine<null, null, unknown>(
    { version: 1, schema: (sql) => sql.run('create table t as select :v v', { v: 7 }) },
    (sql) => ({ apply: () => null, query: () => sql.all('select * from t') }),
  );
  expect(definition.create().query(null)).toEqual([{ v: 7 }]);
});

const swapped = 'select $2 b, $1 a';
const cure = /is a name in SQLite.* \?1, \?2/;

test.each([
  swapped,
  'select :2, :1',
  'select @2, ?',
  'select ?2, $1',
  'select :a, $1',
  'select $2::int, $1::int',
])('a client rejects a list for %j', (text) => {
  const error = { code: 'ERR_COMMAND_FAILED', message: expect.stringMatching(cure) };
  expect(() => statementOf(text, [1, 2])).toThrow(expect.objectContaining(error));
  expect(() => statementOfBatch(text, [1, 2])).toThrow(cure);
});

test.each([
  'select $1 a, $2 b, $1 c',
  'select ? a, $2 b',
  'select ?1 a, ?1 c, $2 b',
  'select ?2 b, ?1 a',
  'select :a a, :a c, :2 b',
  `select ? a, '$1 at 12:30' "$3", 0 c$1, /* $1 */ ? b -- $3`,
])('each parameter of %j gets its value', (text) => {
  const [, ...values] = statementOf(text, [1, 2]);
  expect(replicaWith().machine.query((sql) => sql.get(text, ...values))).toMatchObject({ a: 1, b: 2 });
});

test('a state machine rejects such a list from level 6, and in a query always', () => {
  const { machine, apply, state } = replicaWith();
  const withList = (sql: Sql) => sql.get(swapped, 1, 2);
  state.pages.marks = { ...state.pages.marks, level: 5 };
  expect(apply(withList)).toEqual({ a: 2, b: 1 });
  expect(() => machine.query(withList)).toThrow(cure);
  state.pages.marks = { ...state.pages.marks, level: 6 };
  expect(() => apply(withList)).toThrow(cure);
  expect(apply((sql) => sql.get(swapped, { 1: 1, 2: 2 }))).toEqual({ a: 1, b: 2 });
});

test('a database accepts the list that its client has made of named values', () => {
  const machine = database.create();
  Reflect.get(machine, pagedKey).followLevel(6, 0);
  const statement = statementOfBatch(swapped, [{ 1: 1, 2: 2 }]);
  expect(machine.apply([statement], contextAt(1))).toMatchObject([{ rows: [[2, 1]] }]);
});
