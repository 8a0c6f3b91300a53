// @module-tag slow
import { Cluster } from '@quorate/cluster';
import { Database } from '@quorate/sql';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ScriptReader, statementsIn } from '../src/scripts/script-reader.ts';

const patient = { timeoutMs: 60_000 };
const schema = `\ufeff-- It's a comment; with a semicolon.
BEGIN IMMEDIATE TRANSACTION;;
create table parent (id integer primary key, "a;" default 'it''s;
', [b;], \`c;\`); /* ; */ create table child (id references parent on delete cascade);
create /* a */ trigger adopt after insert on parent begin
  insert into child select case when true then new.id end;
  select '; end;'; -- end;
END;
insert into parent (id) values (1) returning id;
commit`;
let cluster: Cluster;
let count = 0;

async function filled(): Promise<Database> {
  const db = await Database.open(cluster, `db${count++}`, patient);
  expect((await db.exec(schema, patient)).map(({ rows }) => rows)).toEqual([[], [], [], [[1]]]);
  return db;
}

beforeAll(async () => {
  cluster = await Cluster.start({ nodes: ['a'], storage: 'memory', startTimeoutMs: 60_000 });
});

afterAll(() => cluster.stop());

test('a script has the same statements wherever its text is cut', () => {
  const whole = statementsIn(schema);
  expect(whole.map(({ line }) => line)).toEqual([2, 3, 4, 5, 9, 10]);
  for (let at = 0; at <= schema.length; at++) {
    const reader = new ScriptReader();
    expect([...reader.read(schema.slice(0, at), false), ...reader.read(schema.slice(at), true)]).toEqual(
      whole,
    );
  }
});

const rebuild = `create table copy (id integer primary key); insert into copy select id from parent;
  drop table parent; alter table copy rename to parent;`;

test('a script that fails names the line, and changes nothing', async () => {
  const db = await filled();
  for (const [text, why] of [
    ['begin; commit; insert into child values (7)', 'FOREIGN KEY'],
    [`select * from absent; ${rebuild}`, 'no such table'],
    ["select 'open;\nselect 1;", 'unrecognized token'],
    ['begin;\nselect 1;', 'BEGIN has no COMMIT'],
    ['begin\ndelete from parent; commit', 'expected a semicolon'],
    ['commit', 'COMMIT has no BEGIN'],
    ['begin; rollback', 'a script is atomic'],
    ['.mode csv', 'a dot command'],
  ])
    await expect(db.exec(`delete from child;\r\n-- Next\r\n${text}`, patient)).rejects.toMatchObject({
      code: 'ERR_COMMAND_FAILED',
      message: expect.stringContaining(`line 3: ${why}`),
      details: { line: 3 },
    });
  await expect(db.exec('\nselect absent', patient)).rejects.toThrow(/^line 2: no such column/);
  expect(await db.exec('-- Nothing', patient)).toEqual([]);
  expect(await db.query('select * from child', [], patient)).toEqual([{ id: 1 }]);
});

test('a script is guarded like a migration, and its settings end with it', async () => {
  const db = await filled();
  const off = 'pragma foreign_keys = off;';
  await expect(db.exec(rebuild, patient)).rejects.toThrow(/loses its trigger/);
  await expect(db.exec(`${off} delete from parent`, patient)).rejects.toThrow(/breaks 1 foreign key/);
  await db.exec(`drop trigger adopt; ${rebuild}`, patient);
  expect(
    await db.exec(`${off} insert into child values (2); insert into parent values (2)`, patient),
  ).toHaveLength(3);
  await expect(db.run('insert into child values (3)', [], patient)).rejects.toThrow(/FOREIGN KEY/);
  expect(await db.query('select * from child', [], patient)).toEqual([{ id: 1 }, { id: 2 }]);
});

test('values can be named', async () => {
  const db = await filled();
  const text = `select :b, ':x ?' "@y", @a /* $z */, :b a$b, $a, :B, :größe`;
  const values = { a: 1, $a: 2, b: true, B: null, größe: 'L', unused: new Date(0) };
  const rows = [[1, ':x ?', 1, 1, 2, null, 'L']];
  expect(await db.run(text, values, patient)).toMatchObject({ rows });
  expect(await db.execute(text, values, patient)).toMatchObject({ rows });
  expect(await db.batch([[text, values]], patient)).toMatchObject([{ rows }]);
  expect(await db.query('select :a a', { a: 3 }, patient)).toEqual([{ a: 3 }]);
  expect(await db.transaction((tx) => tx.run(text, values), patient)).toMatchObject({ rows });
  const streamed: unknown[] = [];
  for await (const row of db.stream('select :a a', { a: 4 }, patient)) streamed.push(row);
  expect(streamed).toEqual([{ a: 4 }]);
  await expect(db.query('select :c', values)).rejects.toMatchObject({
    message: 'the value for :c is missing',
    details: { code: 'SQLITE_RANGE' },
  });
  await expect(db.query('select :unused', values)).rejects.toThrow('value :unused is of type Date');
  await expect(db.query('select :a, ?', values)).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
});
