// @module-tag slow
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Cluster } from '@quorate/cluster';
import { Database, drizzleDatabase, drizzleMigrator, kyselyDialect } from '@quorate/sql';
import { drizzleCallbacks } from '@quorate/sql/internal';
import { eq } from 'drizzle-orm';
import { blob, integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { drizzle } from 'drizzle-orm/sqlite-proxy';
import { migrate } from 'drizzle-orm/sqlite-proxy/migrator';
import * as kysely from 'kysely';
import { Migrator } from 'kysely';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { withLongMergeDue } from './long-merge.ts';

const patient = { timeoutMs: 60_000 };
const folder = mkdtempSync(`${tmpdir()}/quorate-sql-`);
const start = () =>
  Cluster.start({ nodes: 2, storage: { directory: `${folder}/data` }, startTimeoutMs: 60_000 });
let cluster: Cluster;

beforeAll(async () => {
  cluster = await start();
});

afterAll(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

test('every way to run a statement rejects $2 before $1 with a list, and binds it by name', async () => {
  const db = await Database.open(cluster, 'numbered', patient);
  await db.run('create table t as select 1 id, 50 credit union select 2, 50', [], patient);
  const [write, read] = ['update t set credit = credit + $2 where id = $1', 'select $2, $1'];
  const ways = (values: [number, number] | { 1: number; 2: number }) => [
    () => db.run(write, values, patient),
    () => db.execute(write, values, patient),
    () => db.batch([Array.isArray(values) ? [write, ...values] : [write, values]], patient),
    () => db.transaction((tx) => tx.run(write, values), patient),
    () => db.query(read, values, patient),
    async () => {
      for await (const _ of db.stream(read, values, patient));
    },
  ];
  const queries = new kysely.Kysely({ dialect: kyselyDialect(db, kysely, patient) });
  const adapters = [
    () => queries.executeQuery(kysely.CompiledQuery.raw(write, [1, 2])),
    () => drizzleCallbacks(db, patient)[0](write, [1, 2], 'run'),
  ];
  for (const way of [...ways([1, 2]), ...adapters]) await expect(way()).rejects.toThrow('$2 is a name');
  for (const way of ways({ 1: 1, 2: 2 })) await way();
  expect(await db.query('select credit from t', [], patient)).toEqual([{ credit: 58 }, { credit: 50 }]);
});

test('a batch is atomic, an endless statement fails alone, and the data survives a restart', async () => {
  let db = await Database.open(cluster, 'shop', patient);
  await db.run('create table t (v unique, r default (random()))', [], patient);
  const insert = 'insert into t (v) values (?)';
  await expect(
    db.batch(
      [
        [insert, 1],
        [insert, 1],
      ],
      patient,
    ),
  ).rejects.toMatchObject({
    code: 'ERR_COMMAND_FAILED',
    message: 'statement 2 of the batch: UNIQUE constraint failed: t.v',
    details: { code: 'SQLITE_CONSTRAINT_UNIQUE' },
  });
  const endless = 'with recursive n(x) as (select 1 union all select x from n) select count(*) from n';
  await expect(db.run(endless, [], patient)).rejects.toThrow(/work limit/);
  const large = ['select zeroblob(9000000)'] as const;
  await expect(db.batch([[insert, 2], large, large], patient)).rejects.toThrow(/result limit/);
  const { rows } = await db.execute(
    'with one as (select ?) insert into t (v) select * from one returning r',
    [2n ** 62n],
    patient,
  );
  await cluster.stop();
  cluster = await start();
  db = await Database.open(cluster, 'shop', patient);
  for (const node of 'ab')
    expect(await db.query('select * from t', [], { ...patient, node })).toEqual([
      { v: 2n ** 62n, r: rows[0]?.[0] },
    ]);
});

test('Kysely adds an index to a table that is too large for the usual limits', async () => {
  const db = await Database.open(cluster, 'large', patient);
  const fill = `create table t as with recursive n(x) as (select 1 union all select x + 1 from n limit 300000)
    select hex(randomblob(8)) v from n`;
  const options = { ...patient, limits: { work: 10 } };
  await expect(db.run(fill, [], { limits: { work: 101 } })).rejects.toMatchObject({
    code: 'ERR_OPTION_INVALID',
  });
  await db.run(fill, [], options);
  await expect(db.run('create index i on t (v)', [], patient)).rejects.toThrow(/limits\.work/);
  const up = ({ schema }: kysely.Kysely<unknown>) => schema.createIndex('i').on('t').column('v').execute();
  const migrator = new kysely.Migrator({
    db: new kysely.Kysely({ dialect: kyselyDialect(db, kysely, options) }),
    provider: { getMigrations: async () => ({ index: { up } }) },
  });
  expect(await migrator.migrateToLatest()).toMatchObject({ results: [{ status: 'Success' }] });
  for (const node of 'ab')
    expect(await db.query("select v from t indexed by i where v = ''", [], { ...patient, node })).toEqual([]);
});

test('Kysely migrates once from two instances, reads, writes, and rolls back', async () => {
  const db = await Database.open(cluster, 'kysely', patient);
  type Tables = { users: { id: kysely.Generated<number>; name: string } };
  const open = () => new kysely.Kysely<Tables>({ dialect: kyselyDialect(db, kysely, patient) });
  const migrations: Record<string, kysely.Migration> = {
    first: {
      up: ({ schema }) =>
        schema
          .createTable('users')
          .addColumn('id', 'integer', (id) => id.primaryKey())
          .addColumn('name', 'text')
          .execute(),
      down: ({ schema }) => schema.dropTable('users').execute(),
    },
  };
  const migrator = () =>
    new kysely.Migrator({ db: open(), provider: { getMigrations: async () => migrations } });
  const runs = await Promise.all([migrator().migrateToLatest(), migrator().migrateToLatest()]);
  expect(runs.flatMap(({ error, results }) => error ?? results)).toMatchObject([{ status: 'Success' }]);

  const orm = open();
  expect(await orm.insertInto('users').values({ name: 'Ann' }).execute()).toMatchObject([{ insertId: 1n }]);
  expect(await orm.updateTable('users').set({ name: 'Bea' }).execute()).toMatchObject([
    { numUpdatedRows: 1n },
  ]);
  const within = await orm.startTransaction().execute();
  await within.updateTable('users').set({ name: 'Cy' }).execute();
  const saved = await within.savepoint('a "name"').execute();
  await saved.deleteFrom('users').execute();
  await saved.rollbackToSavepoint('a "name"').execute();
  expect(await within.selectFrom('users').select('name').execute()).toEqual([{ name: 'Cy' }]);
  await within.rollback().execute();
  expect(await orm.selectFrom('users').selectAll().execute()).toEqual([{ id: 1, name: 'Bea' }]);
  expect(await orm.introspection.getTables()).toMatchObject([{ name: 'users' }]);

  await db.run("update kysely_migration_lock set is_locked = (unixepoch() - 1) || ' DEAD'", [], patient);
  expect(await migrator().migrateDown()).toMatchObject({ results: [{ status: 'Success' }] });
  expect(await orm.introspection.getTables()).toEqual([]);
});

/** In the layout of `drizzle-kit generate`. */
function writeMigrations(migrations: readonly string[][]): { migrationsFolder: string } {
  mkdirSync(`${folder}/meta`, { recursive: true });
  const entries = migrations.map((statements, idx) => {
    writeFileSync(`${folder}/${idx}.sql`, statements.join(';--> statement-breakpoint\n'));
    return { idx, when: 1e12 + idx, tag: `${idx}`, breakpoints: true };
  });
  writeFileSync(`${folder}/meta/_journal.json`, JSON.stringify({ entries }));
  return { migrationsFolder: folder };
}

test('Drizzle migrates once from two instances, reads, writes, and has transactions only through drizzleDatabase', async () => {
  const db = await Database.open(cluster, 'drizzle', patient);
  const users = sqliteTable('users', {
    id: integer().primaryKey(),
    name: text(),
    photo: blob({ mode: 'buffer' }),
  });
  const orm = drizzle(...drizzleCallbacks(db, patient), { schema: { users } });
  const migrations = [
    [
      'CREATE TABLE users (id integer PRIMARY KEY, name text)',
      'CREATE TABLE posts (user REFERENCES users ON DELETE cascade)',
    ],
    ["INSERT INTO users (name) VALUES ('Ann')", 'INSERT INTO posts VALUES (1)', ''],
    [
      'PRAGMA foreign_keys=OFF',
      'CREATE TABLE `__new_users` (id integer PRIMARY KEY, name text NOT NULL, photo blob)',
      'INSERT INTO `__new_users` ("id", "name") SELECT "id", "name" FROM users',
      'DROP TABLE users',
      'ALTER TABLE `__new_users` RENAME TO users',
      'PRAGMA foreign_keys=ON',
    ],
  ];
  const run = (all: string[][]) =>
    migrate(orm, drizzleMigrator(db, { ...patient, limits: { work: 2 } }), writeMigrations(all));
  await Promise.all([run(migrations), run(migrations)]);
  await expect(run([...migrations, ['DELETE FROM posts', 'DROP TABLE absent']])).rejects.toThrow(
    /no such table/,
  );
  expect(await db.query('select * from posts', [], patient)).toEqual([{ user: 1 }]);

  const bob = { id: 2, name: 'Bob', photo: Buffer.of(1, 2) };
  const findBob = () => orm.query.users.findFirst({ where: eq(users.id, 2) });
  expect(await findBob()).toBeUndefined();
  expect(await orm.batch([findBob(), orm.insert(users).values(bob).returning(), findBob()])).toEqual([
    undefined,
    [bob],
    bob,
  ]);
  await expect(orm.transaction((within) => within.delete(users))).rejects.toMatchObject({
    cause: { message: expect.stringMatching(/drizzleDatabase/) },
  });
  const schema = { users };
  const full = drizzleDatabase(db, drizzle<typeof schema>, { schema }, patient);
  const found = await full.transaction(async (within) => {
    await within.update(users).set({ name: 'Cy' }).where(eq(users.id, 2));
    await expect(
      within.transaction((inner) => inner.delete(users).then(() => inner.rollback())),
    ).rejects.toThrow('Rollback');
    for (const wrong of [full.delete(users), within.run('rollback')])
      await expect(wrong).rejects.toMatchObject({
        cause: { message: expect.stringMatching(/use tx|when it throws/) },
      });
    return within.query.users.findFirst();
  });
  expect(found?.name).toBe('Ann');
  expect(await orm.select({ name: users.name }).from(users)).toEqual([{ name: 'Ann' }, { name: 'Cy' }]);
});

test('the code of the guide migrates with both libraries', async () => {
  const db = await Database.open(cluster, 'guide', patient);
  type Tables = { notes: { body: string } };
  const { migrationsFolder } = writeMigrations([['CREATE TABLE notes (body text)']]);
  const up = ({ schema }: kysely.Kysely<unknown>) =>
    schema.createIndex('i').on('notes').column('body').execute();
  const provider = { getMigrations: async () => ({ index: { up } }) };

  const orm = drizzleDatabase(db, drizzle);
  await migrate(orm, drizzleMigrator(db, { limits: { work: 20 } }), { migrationsFolder });

  const queries = new kysely.Kysely<Tables>({ dialect: kyselyDialect(db, kysely) });
  const migrator = new Migrator({
    db: new kysely.Kysely({ dialect: kyselyDialect(db, kysely, { limits: { work: 20 } }) }),
    provider,
  });
  expect(await migrator.migrateToLatest()).toMatchObject({ results: [{ status: 'Success' }] });
  expect(await queries.selectFrom('notes').selectAll().execute()).toEqual([]);
});

test('a transaction follows level 4, so it can pay for a long merge of FTS5', async () => {
  const db = await Database.open(cluster, 'search', patient);
  for (const statement of withLongMergeDue) await db.run(statement, [], patient);
  await db.transaction(async (tx) => {
    await expect(tx.run('insert into t values (last_insert_rowid())')).rejects.toThrow(/lastId/);
    for (const id of [2, 1]) await tx.run('insert into t values (?)', [id]);
  }, patient);
  expect(await db.query("select count(*) n from f('a') where rowid < 9", [], patient)).toEqual([{ n: 2 }]);
}, 120_000);
