// @module-tag slow
import { createReadStream } from 'node:fs';
import { createGunzip } from 'node:zlib';
import { CodedError } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { pagedKey } from '../../consensus/src/state/machine-extensions.ts';
import type { Paged } from '../../consensus/src/state/paged.ts';
import { defineSqlMachine, type Sql, type SqlParameter } from '../src/index.ts';
import { contextAt, replicaWith } from './replica.ts';

const table = 'create table t (k integer primary key, v unique)';

function swallow(run: () => unknown): void {
  expect(run).toThrow();
}

describe('statements', () => {
  test('values come back as they were bound', () => {
    const values = [
      null,
      1,
      -1.5,
      Infinity,
      2n ** 63n - 1n,
      '',
      "'); drop table t; --\0😀",
      new Uint8Array(0),
      Uint8Array.of(0, 255),
    ];
    const { run, rows } = replicaWith(table);
    for (const [at, value] of values.entries())
      expect(run('insert into t (v) values (?)', value)).toEqual({
        columns: [],
        rows: [],
        changes: 1,
        lastId: at + 1,
      });
    expect(rows('select v from t order by k')).toEqual(values.map((value) => [value]));
    expect(run('select * from t where ?; -- none', false)).toEqual({
      columns: ['k', 'v'],
      rows: [],
      changes: 0,
      lastId: 0,
    });
  });

  test.each([undefined, Number.NaN, 2n ** 63n, new Date(0), {}])('%s is not silently converted', (value) => {
    expect(() => replicaWith().run('select ?, ?', 1, value as never)).toThrow(
      /^value 2 is .*; allowed: null/,
    );
  });

  test.each([
    ["attach 'other.db' as other", /cannot begin with "attach"/],
    ["/* */ vacuum into 'copy.db'", /cannot begin with "vacuum"/],
    ['.tables', /must begin with a keyword/],
    ["select load_extension('x')", /no such function/],
    ['; commit', /Use batch/],
    ['create temp view w as select 1', /temporary/],
    ['create trigger temp.g after insert on t begin select 1; end', /temporary/],
    ['pragma journal_mode = off', /pragma journal_mode is not allowed/],
    ['explain query plan pragma case_sensitive_like = 1', /not allowed/],
    ['select count(*) from pragma_data_version', /not allowed/],
    ['select 1 from (select 2 data_version) natural join pragma_data_version', /not allowed/],
    ['select * from sqlite_dbpage', /no such table/],
    ['select sqlite_offset(v) from t', /not allowed/],
    ['create table d (a default (total_changes()))', /not allowed/],
    ['alter table t add check (total_changes() < 5)', /not allowed/],
    ['alter table t add d default (total_changes())', /not allowed/],
    ["select datetime('now', 'localtime')", /local time/],
    ['delete from sqlite_schema', /may not be modified/],
    ['delete from t\0 where k = 1', /NUL/],
    ['select 1; delete from t', /more than one/],
    ['select ?', /takes 1 values, but got 0/],
  ])('%j is rejected', (text, message) => {
    expect(() => replicaWith(table).run(text)).toThrow(message);
  });

  test('a query cannot write, and a command sees its own time instead of the clock', () => {
    const { rows, run, state } = replicaWith(table);
    state.home = { wallMs: () => 2e12 };
    expect(() => rows('delete from t')).toThrow(/a query cannot change/);
    expect([run('select unixepoch()').rows, rows('select unixepoch()')]).toEqual([[[1e9]], [[2e9]]]);
  });

  test('foreign keys can be off within a command, and not beyond it', () => {
    const { apply, run, rows } = replicaWith(
      table,
      'create table c (k references t on delete cascade)',
      'insert into t values (1, 1)',
      'insert into c values (1)',
    );
    for (const text of ['pragma foreign_keys = off', '\ufeffpragma foreign_keys /* for now */ = off'])
      expect(() => run(text)).toThrow(/only within one command/);
    apply((sql) =>
      ['PRAGMA foreign_keys=OFF', 'drop table t', table, 'PRAGMA foreign_keys=ON'].map((text) =>
        sql.run(text),
      ),
    );
    expect(rows('select * from c')).toEqual([[1]]);
    expect(() => run('insert into c values (2)')).toThrow(/FOREIGN KEY/);
  });
});

describe('commands', () => {
  test.each<[string, (sql: Sql) => unknown]>([
    ['throws', () => JSON.parse('')],
    ['returns a promise', async () => undefined],
    [
      'continues after OR ROLLBACK',
      (sql) => {
        swallow(() => sql.run('insert or rollback into t values (1, 1)'));
        sql.run('insert into t values (2, 2)');
      },
    ],
  ])('one that %s changes nothing', (_, end) => {
    const { apply, rows, machine } = replicaWith(table);
    const digest = machine.digest?.();
    expect(() => apply((sql) => sql.run('insert into t values (1, 1)') && end(sql))).toThrow();
    expect([rows('select * from t'), machine.digest?.()]).toEqual([[], digest]);
  });

  test('the digest covers the text and the values of writes', () => {
    const statements: [string, ...SqlParameter[]][] = [
      ['insert into t values (1, 1)'],
      ['insert into t values (1, 2)'],
      ...[null, 0, 1, '', '1', new Uint8Array(0), Buffer.from('1'), 2n ** 62n, 2n ** 62n + 1n].map(
        (value): [string, SqlParameter] => ['insert into t values (1, ?)', value],
      ),
    ];
    const digests = statements.map((statement) => {
      const { run, machine } = replicaWith(table);
      run(...statement);
      return machine.digest?.();
    });
    expect(new Set(digests).size).toBe(statements.length);
  });

  test('no state survives in the variables of the factory', () => {
    const machine = defineSqlMachine<null, null, number>({ version: 1 }, () => {
      let count = 0;
      return { apply: () => ++count, query: () => count };
    }).create();
    expect([1, 2].map((position) => machine.apply(null, contextAt(position)))).toEqual([1, 1]);
  });

  test('a snapshot holds the state of the moment in which it was taken', async () => {
    const [one, other] = [replicaWith(table, 'insert into t values (1, 1)'), replicaWith()];
    const snapshot = one.machine.snapshot();
    one.run('update t set v = 2');
    await other.machine.restore(snapshot);
    expect(other.rows('select v from t')).toEqual([[1]]);
  });

  test('a stored image of format 1 is restored, with the digest that its commands give today', async () => {
    const { machine, rows } = replicaWith();
    await machine.restore(createReadStream(`${import.meta.dirname}/image-format-1.gz`).pipe(createGunzip()));
    expect(rows('select * from t')).toEqual([[1, 'stored']]);
    expect(machine.digest?.()).toBe(
      replicaWith(table, "insert into t values (1, 'stored')").machine.digest?.(),
    );
  });

  test('countFrom can write, and is called again after an upgrade', () => {
    const create = (sql: Sql) => ({
      apply: () => undefined,
      query: () => sql.run('select v from t').rows,
      countFrom: (floor: number) => void sql.run('insert into t (v) values (?)', floor),
    });
    const previous = defineSqlMachine<unknown, unknown, unknown>(
      { version: 1, schema: (sql) => sql.run(table) },
      create,
    );
    const steps = [defineSqlMachine<unknown, unknown, unknown>({ version: 2, previous }, create)];
    const machine = previous.create();
    machine.countFrom?.(7);
    const upgraded = (Reflect.get(machine, pagedKey) as Required<Paged>).upgrade({
      steps,
      countFrom: 8,
      remedy: '',
    });
    expect(upgraded.query(null)).toEqual([[7], [8]]);
  });

  test('a read error that the app catches is no result, and other databases continue', async () => {
    const [{ machine, state, apply }, other] = [replicaWith(table), replicaWith(table)];
    await machine.restore(machine.snapshot());
    const failure = new CodedError('ERR_DISK_FAILED', 'EIO', {});
    const read = state.pages.read.bind(state.pages);
    state.pages.read = (number) => {
      if (number > 0) throw failure;
      return read(number);
    };
    expect(() => apply((sql) => swallow(() => sql.run('select * from t')))).toThrow(failure);
    expect(state.fault).toBe(failure);
    expect(other.run('insert into t values (1, 1)').changes).toBe(1);
  });

  test.each<[object, RegExp]>([
    [{ query: () => 0 }, /no method apply/],
    [{ apply: async () => 0, query: () => 0 }, /async function/],
    [{ apply: () => 0, query: () => 0, snapshot: () => 0 }, /cannot have snapshot/],
  ])('a machine that cannot work is rejected when it is created', (methods, message) => {
    expect(() => defineSqlMachine({ version: 1 }, () => methods as never).create()).toThrow(message);
  });
});

test.each(['run', 'all', 'get'] as const)("an error of sql.%s names the app's line", (method) => {
  const definition = defineSqlMachine({ version: 1, schema: (sql) => sql[method]('select absent') }, () => ({
    apply: () => undefined,
    query: () => undefined,
  }));
  expect(() => definition.create()).toThrow(/no such column: absent \(.*sql-machine\.test\.ts/);
});

test('a column named __proto__ becomes an own property of the row', () => {
  const row = replicaWith().apply((sql) => sql.get('select null __proto__, 1 a'));
  expect(JSON.stringify(row)).toBe('{"__proto__":null,"a":1}');
});

test.each([
  ['insert into t (v) values (?)', () => Date.now(), 'ERR_MODULE_INVALID'],
  ['insert into t (v) values (?)', () => Math.random(), 'ERR_MODULE_INVALID'],
  ['update t set v = ?', () => Date.now(), undefined],
  ['insert into t (v) values (?)', () => new Date().getUTCFullYear(), undefined],
])('a new group is refused only if its replicas would differ after %s with %s', (text, value, code) => {
  const methods = (sql: Sql) => ({ apply: () => undefined, query: () => sql.run('select v from t').rows });
  const previous = defineSqlMachine({ version: 1, schema: (sql) => sql.run(table) }, methods);
  const schema = (sql: Sql) => sql.run(text, value());
  const machine = defineSqlMachine<never, null, void, unknown>(
    { version: 2, previous, schema },
    methods,
  ).create();
  const { schemaFailure } = Reflect.get(machine, pagedKey) as Paged;
  expect((schemaFailure as CodedError | undefined)?.code).toBe(code);
  if (code === undefined) expect(machine.query(null)).toEqual(text.startsWith('insert') ? [[value()]] : []);
});
