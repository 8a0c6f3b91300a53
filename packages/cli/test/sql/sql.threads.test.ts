// @module-tag slow
/** `quorate sql` against files that the program sqlite3 writes and reads. It is skipped where that is not installed. */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { Database } from '@quorate/sql';
import { exportFile, importFile } from '@quorate/sql/internal';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadDump } from '../../src/sql/load-dump.ts';
import { program, Resident } from '../command.ts';

const content = `
  pragma page_size = 1024; pragma journal_mode = wal; pragma user_version = 7;
  create table child (parent references parent, "odd "" name", twice as (parent * 2));
  create table parent (id integer primary key autoincrement, name text unique);
  create table pairs (a, b, primary key (a, b)) without rowid;
  create virtual table words using fts5(name, content = parent, content_rowid = id);
  create virtual table notes using fts5(body);
  create virtual table boxes using rtree(id, low, high);
  create index by_parent on child (parent);
  create view names as select name from parent;
  create trigger indexed after insert on parent begin insert into words (rowid, name) values (new.id, new.name); end;
  insert into parent (name) select 'name ' || value from generate_series(1, 6000);
  update sqlite_sequence set seq = 9000;
  insert into child (rowid, parent, "odd "" name") values
    (5, 1, 1.0), (7, 2, 9223372036854775807), (8, 3, cast(x'ff0041' as text)), (9, 4, randomblob(300000)), (11, 5, 1e300);
  insert into pairs values (1, ''), (2, x'');
  insert into notes (rowid, body) values (4, 'hello world');
  insert into notes (notes, rank) values ('rank', 'bm25(5)');
  insert into boxes values (3, 0.1, 2);
  analyze;`;

const audit = `
  pragma integrity_check; pragma user_version; select sql from sqlite_schema where name not glob '*_*' order by name;
  select * from parent; select * from sqlite_sequence; select a, quote(b) from pairs; select * from boxes;
  select rowid, twice, typeof("odd "" name"), hex("odd "" name") from child indexed by by_parent;
  select rowid, rank from words('77'); select rowid, body, rank from notes('hello');`;

describe.skipIf(spawnSync('sqlite3', ['-version']).error !== undefined)('quorate sql', () => {
  let cwd: string;
  let cluster: Cluster;
  let resident: Resident;
  const sqlite3 = (file: string, text: string) =>
    execFileSync('sqlite3', [file, text], { cwd, encoding: 'utf8', maxBuffer: 2 ** 24 });
  const lineOf = (words: string[]) => ['sql', ...words, '--directory=data', '--timeout=100000'];
  const piped = async (input: string | Buffer, ...words: string[]) => {
    const line = [program, ...lineOf(words)];
    const running = promisify(execFile)(process.execPath, line, { cwd });
    running.child.stdin?.end(input);
    return (await running).stdout;
  };
  const spawned = (...words: string[]) => piped('', ...words);
  const quorate = async (...words: string[]) => {
    const { code, stdout, stderr } = await resident.call(lineOf(words));
    if (code !== 0) throw new Error(stderr);
    return stdout;
  };
  const callOptions = () => ({ timeoutMs: 60_000 });
  const importInto = (name: string, file: string, onProgress = (): unknown => 0) =>
    importFile(`${cwd}/${file}`, {
      open: () => Database.open(cluster, name, callOptions()),
      callOptions,
      onProgress,
    });

  beforeAll(async () => {
    cwd = mkdtempSync(`${tmpdir()}/quorate-sql-`);
    resident = new Resident(cwd);
    cluster = await Cluster.start({ nodes: ['a'], storage: { directory: `${cwd}/data`, shared: true } });
  });

  afterAll(async () => {
    await resident.kill();
    await cluster.stop();
    rmSync(cwd, { recursive: true });
  });

  test('a long result is printed in pieces, as one table or one line of JSON', async () => {
    const text =
      'with recursive n(x) as (select 1 union all select x + 1 from n limit 150000) select x, x from n where x % 7 = 0';
    const rows = Array.from({ length: 21_428 }, (_, at) => [7 * at + 7, 7 * at + 7]);
    const columns = ['x', 'x'];
    expect(await quorate('long', text, '--json')).toBe(
      `${JSON.stringify({ columns, rows, changes: 0, lastId: 0 })}\n`,
    );
    expect((await spawned('long', text)).replaceAll(/ +/g, ',')).toBe(`${[columns, ...rows].join('\n')}\n`);
  });

  test('a file that is imported and exported again has the same content', async () => {
    sqlite3('in.db', content);
    expect(await quorate('import', 'shop', 'in.db')).toMatch(/12,?009 rows in 6 tables/);
    expect(await quorate('shop', 'select id, ? note from parent where id = ?', "';\u001b", '7')).toMatch(
      /^id {2}note\n7 {3}';\\/,
    );
    await expect(quorate('shop', 'select $2, $1', '1', '2')).rejects.toThrow('$2 is a name');
    await expect(quorate('shop', 'delete from pairs', '--memory=1')).rejects.toThrow(/limits.memoryMiB/);
    await expect(quorate('import', 'shop', 'in.db', '--restart')).rejects.toThrow(/not empty/);
    await quorate('export', 'shop', 'out.db');
    expect(sqlite3('out.db', audit)).toBe(sqlite3('in.db', audit));
    expect(sqlite3('out.db', 'pragma integrity_check')).toBe('ok\n');
  });

  test('an export holds no deleted row, and keeps implicit rowids', async () => {
    // Rows that move between pages leave copies behind, which their deletion does not overwrite.
    await quorate(
      'erasing',
      `create table t (v); create index by_v on t (v);
      with recursive n(x) as (select 1 union all select x + 1 from n limit 3000)
      insert into t select iif(x = 7, 'kept', 'erased') || (x * 7919 % 3000) from n;
      delete from t where v like 'erased%' and rowid % 2; update t set v = 'blank' || rowid where v like 'erased%'`,
    );
    await quorate('export', 'erasing', 'erasing.db');
    expect(readFileSync(`${cwd}/erasing.db`).includes('erased')).toBe(false);
    expect(sqlite3('erasing.db', "select rowid from t where v like 'kept%'; pragma freelist_count")).toBe(
      '7\n0\n',
    );
  });

  test('a dump with a byte order mark and CRLF gives the content of its database', async () => {
    sqlite3(
      'dumped.db',
      content.replace('ff0041', '0d0ac3a427').replace('user_version = 7', 'user_version = 0'),
    );
    const dump = sqlite3('dumped.db', '.dump --preserve-rowids');
    writeFileSync(`${cwd}/dump.sql`, `\ufeff${dump.replaceAll('\n', '\r\n')}`);
    expect(await quorate('import', 'dumped', 'dump.sql')).toMatch(/12,?009 rows in 6 tables/);
    await quorate('export', 'dumped', 'loaded.db');
    expect(sqlite3('loaded.db', audit)).toBe(sqlite3('dumped.db', audit));
  });

  test('a dump is rejected if it has renumbered the rows of a full-text index', async () => {
    sqlite3(
      'gaps.db',
      `create table t (v); insert into t (rowid, v) values (2, 'open'), (3, 'secret');
      create virtual table f using fts5(v, content = t); insert into f (rowid, v) values (2, 'open')`,
    );
    await expect(piped(sqlite3('gaps.db', '.dump'), 'import', 'gaps', '-')).rejects.toThrow(
      /input cannot.*rowids/s,
    );
    expect(await cluster.removeGroup('gaps', callOptions())).toBe(false);
  });

  test.each([
    ['', /is empty/],
    ['BEGIN;\nCREATE TABLE t(v);', /line 2: .* truncated/],
    ["CREATE TABLE t(v);\n\nINSERT INTO t VALUES('a", /line 3: unrecognized token/],
    ['BEGIN;\nROLLBACK; -- due to errors', /line 2: .* whole database/],
    ['BEGIN;\n/****** CORRUPTION ERROR *******/\nCOMMIT;', /line 3: .* whole database/],
    ["ATTACH 'other.db' AS other;", /line 1: unable to open/],
  ])('the dump %j is rejected', async (text, message) => {
    const path = `${mkdtempSync(`${cwd}/scratch-`)}/database`;
    await expect(loadDump('dump', Readable.from([text]), path, () => undefined)).rejects.toThrow(message);
  });

  test('a script comes from a file or the standard input, whatever its line endings', async () => {
    writeFileSync(
      `${cwd}/my schema.sql`,
      "\ufeff-- Ann's\r\ncreate table t (v);\r\ninsert into t values ('\r\n');",
    );
    expect(await quorate('typed', 'my schema.sql')).toBe('2 statements run, 1 row changed\n');
    await piped("insert into t values ('\r\n');\n", 'typed');
    await expect(piped('delete from t;\n\nselect w', 'typed', '-')).rejects.toThrow(/line 3: no such column/);
    const latin1 = Buffer.from(`${'\n'.repeat(70_000)}select 'é';\n`, 'latin1');
    await expect(piped(latin1, 'typed')).rejects.toThrow(
      /standard input is not UTF-8 text; save it as UTF-8/,
    );
    const select = 'select hex(v) || :end v from t, sqlite_schema s order by 1, s.sql';
    expect(await quorate('typed', select, '--typed', '{"end":"."}')).toBe('v\n0A.\n0D0A.\n');
  });

  test('an import fails if its file changes, and can be restarted', async () => {
    sqlite3('busy.db', 'create table t (v); insert into t values (1)');
    const change = () => sqlite3('busy.db', 'insert into t values (2)');
    await expect(importInto('again', 'busy.db', change)).rejects.toThrow(/in use.*--restart/);
    await expect(importInto('again', 'busy.db')).rejects.toThrow(/has not finished/);
    await expect(quorate('export', 'again', 'partial.db')).rejects.toThrow(/has not finished/);
    expect(readdirSync(cwd).filter((name) => name.startsWith('partial'))).toEqual([]);
    await expect(quorate('again', 'select * from other')).rejects.toThrow(/again is incomplete/);
    expect(JSON.parse(await spawned('import', 'again', 'busy.db', '--restart', '--json'))).toEqual({
      tables: 1,
      rows: 2,
    });
  });

  test('an import names beforehand what will differ, and makes no further row searchable', async () => {
    sqlite3(
      'odd.db',
      `${content}
      create table posts (id integer primary key, body, zone default 'utc');
      create virtual table public using fts5(body, content = posts, content_rowid = id);
      insert into posts (body) values ('open plan'), ('secret plan');
      insert into public (rowid, body) values (1, 'open plan');
      create table stamped (made default (datetime('now', 'LocalTime')));
      create view quoted as select "text";
      create trigger sound instead of insert on names begin select 1; end;
      create trigger audit after update of body on posts begin select "changed"; end;
      create table mismatched (body references pairs (b));
      create table orphans (id references parent); insert into orphans values (-1);`,
    );
    const events: string[] = [];
    const db = await Database.open(cluster, 'odd', callOptions());
    const open = async () => {
      events.push('open');
      return db;
    };
    await importFile(`${cwd}/odd.db`, {
      open,
      callOptions,
      onProgress() {},
      onWarning: (line) => events.push(line),
    });
    expect(events).toEqual(
      [
        /index public differs/,
        /table pairs .*mismatch/,
        /table stamped .*localtime/,
        /table mismatched/,
        /table orphans .* parent in 1 /,
        /view quoted/,
        /trigger audit .*changed/,
        /^open$/,
      ].map((line) => expect.stringMatching(line)),
    );
    expect(await db.query("select body from public('plan')", [], callOptions())).toEqual([
      { body: 'open plan' },
    ]);
  });

  test('a statement says that its database is empty, and such a database can be exported', async () => {
    await expect(quorate('shpo', 'select * from users')).rejects.toThrow(/shpo is new or empty/);
    await quorate('shpo', 'reindex');
    await spawned('export', 'shpo', 'empty.db');
    expect(sqlite3('empty.db', 'pragma integrity_check')).toBe('ok\n');
  });

  test.each([
    ['fts4', 'create virtual table t using fts4(v)', /table t: the module fts4 is not allowed/],
    ['contentless', "create virtual table t using fts5(v, content='')", /contentless FTS5/],
    ['using', `create virtual table "a using b" using fts5(v, content='')`, /contentless FTS5/],
    [
      'shadow',
      'create table t_content (v); create virtual table t using fts5(v, content = t_content)',
      /table t_content: .* Rename/,
    ],
    [
      'comment',
      "create virtual table t /* using it */ using fts5(v, content='' /* none */)",
      /contentless FTS5/,
    ],
    [
      'unindexed',
      "create table c (v); insert into c values ('a'); create virtual table t using fts5(v, content=c, columnsize=0)",
      /table t: its index differs/,
    ],
    ['utf16', "pragma encoding = 'utf-16'; create table t (v)", /UTF-16/],
    ['text', "select writefile('text', 'hello')", /not an SQLite database/],
  ])('a file with %s is rejected before a database is created', async (name, text, message) => {
    sqlite3(name, text);
    await expect(importInto(name, name)).rejects.toThrow(message);
    expect(await cluster.removeGroup(name, callOptions())).toBe(false);
  });

  test('an export overwrites no file, and writes none from a damaged backup', async () => {
    await (await Database.open(cluster, 'saved', callOptions())).run(
      'create table needle (v)',
      [],
      callOptions(),
    );
    const backup = `${cwd}/backup`;
    await cluster.backup(backup, callOptions());
    const options = { group: 'saved', backup, signal: cluster.stopped, onProgress() {} };
    await exportFile(`${cwd}/saved.db`, options);
    if (process.platform !== 'win32') expect(statSync(`${cwd}/saved.db`).mode & 0o777).toBe(0o600);
    await expect(exportFile(`${cwd}/saved.db`, options)).rejects.toThrow(/exists already/);
    await expect(exportFile(`${cwd}/0.db`, { ...options, group: '0' })).rejects.toThrow(/no SQL database/);
    for (const file of readdirSync(`${backup}/data`).map((name) => `${backup}/data/${name}`))
      writeFileSync(file, readFileSync(file, 'latin1').replace('needle', 'noodle'), 'latin1');
    await expect(exportFile(`${cwd}/damaged.db`, options)).rejects.toThrow(/checksum|damaged:/);
    expect(readdirSync(cwd).filter((name) => name.startsWith('damaged'))).toEqual([]);
  });
});
