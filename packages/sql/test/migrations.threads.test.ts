// @module-tag slow
/**
 * drizzle-kit 0.31.11 with drizzle-orm 0.45.4 wrote drizzle-kit/migrations, whose snapshots are left out. It ran in the
 * folder drizzle-kit, with the names first, required and no-users:
 *
 *     drizzle-kit generate --dialect sqlite --schema schemas/NAME.mjs --out migrations --name NAME
 */
import { Cluster } from '@quorate/cluster';
import { Database, drizzleMigrator, kyselyDialect } from '@quorate/sql';
import { drizzleCallbacks } from '@quorate/sql/internal';
import { drizzle } from 'drizzle-orm/sqlite-proxy';
import { migrate } from 'drizzle-orm/sqlite-proxy/migrator';
import * as kysely from 'kysely';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  blog,
  collectWarnings,
  copyingTwice,
  off,
  on,
  rebuild,
  renamingFirst,
  trigger,
  unique,
} from './rebuilds.ts';

const patient = { timeoutMs: 60_000 };
const leftovers = "select name from sqlite_schema where name glob 'quorate*'";
let cluster: Cluster;
let databases = 0;

beforeAll(async () => {
  cluster = await Cluster.start({ nodes: 1, storage: 'memory', startTimeoutMs: 60_000 });
});

afterAll(() => cluster.stop());

const batch = (db: Database, texts: string[]) =>
  db.batch(
    texts.map((text) => [text]),
    patient,
  );
const values = async (db: Database, text: string) => (await db.run(text, [], patient)).rows.flat();
const kyselyOn = (db: Database) => new kysely.Kysely({ dialect: kyselyDialect(db, kysely, patient) });
const withDrizzle = (db: Database, texts: string[]) => drizzleMigrator(db, patient)(texts);

async function open(...texts: string[]): Promise<Database> {
  const db = await Database.open(cluster, `db${++databases}`, patient);
  await batch(db, texts);
  return db;
}

type Step = string | (() => Promise<unknown>);

async function withKysely(db: Database, ...migrations: Step[][]): Promise<void> {
  const migrationOf = (steps: Step[]): kysely.Migration => ({
    async up(queries) {
      for (const step of steps)
        await (typeof step === 'string' ? kysely.sql.raw(step).execute(queries) : step());
    },
  });
  const provider = { getMigrations: async () => Object.fromEntries(migrations.map(migrationOf).entries()) };
  const migrator = new kysely.Migrator({ db: kyselyOn(db), provider, migrationTableName: 'history' });
  const { error } = await migrator.migrateToLatest();
  if (error !== undefined) throw error;
}

test.each([1, 2])('%i migration(s) of drizzle-kit in one run keep every row', async (count) => {
  const db = await open();
  const migrateBy = (steps: number) =>
    migrate(
      drizzle(...drizzleCallbacks(db, patient)),
      (texts) => {
        const ends = texts.flatMap((text, at) => (text.includes('__drizzle_migrations') ? [at + 1] : []));
        return withDrizzle(db, texts.slice(0, ends[steps - 1]));
      },
      { migrationsFolder: `${import.meta.dirname}/drizzle-kit/migrations` },
    );
  await migrateBy(1);
  await batch(db, [
    "insert into users values (1, 'Ann')",
    "insert into posts values (2, 1, 'a')",
    'insert into comments values (2)',
  ]);
  await migrateBy(count);
  expect(await values(db, 'select count(*) from __drizzle_migrations')).toEqual([1 + count]);
  expect(await values(db, 'select * from posts, comments')).toEqual([2, 1, 'a', 2]);
});

test('a failed migration of Drizzle quotes its statement', async () => {
  const db = await open(...blog);
  await expect(withDrizzle(db, [...rebuild(), '\nselect absent', on])).rejects.toMatchObject({
    code: 'ERR_COMMAND_FAILED',
    message: expect.stringMatching(/no such column: absent\n.*rolled back.*: select absent$/),
    details: { code: 'SQLITE_ERROR' },
  });
});

describe.each([
  ['a batch', batch],
  ['Drizzle', withDrizzle],
  ['Kysely', withKysely],
])('a rebuild with %s', (_, run) => {
  test.each([off, '-- why\nPRAGMA main.Foreign_Keys /* now */ (0);', "pragma foreign_keys='no'"])(
    'keeps children and the sequence after %j',
    async (pragma) => {
      const db = await open(...blog);
      await run(db, [pragma, ...rebuild(), on]);
      expect(await values(db, 'select * from posts')).toEqual([1]);
      expect(await values(db, 'insert into users default values returning id')).toEqual([3]);
      await expect(values(db, 'insert into posts values (9)')).rejects.toThrow(/FOREIGN KEY/);
    },
  );

  test('keeps the sequence of an empty table', async () => {
    const db = await open(...blog, 'delete from users');
    await run(db, [off, ...rebuild(), on]);
    expect(await values(db, 'insert into users default values returning id')).toEqual([3]);
  });

  test('fails if it breaks a reference, but not for one that was broken before', async () => {
    const db = await open(...blog, off, 'insert into posts values (9)', on);
    await expect(run(db, [off, ...rebuild('where false'), on])).rejects.toThrow(
      /breaks 1 .*from posts to users/,
    );
    await batch(db, ['insert or ignore into users values (1)']);
    await run(db, [off, ...rebuild(), on]);
  });

  test('checks a reference to unique columns, and passes over one that SQLite cannot check', async () => {
    const db = await open(
      ...blog,
      'create table tags (a, b, unique (a, b))',
      'create table invalid (user references users, a references tags (a))',
      'create table valid (user references users (ID), a, b, foreign key (b, a) references tags (b, a))',
      'insert into valid (user) values (1)',
    );
    await expect(run(db, [off, ...rebuild('where false'), on])).rejects.toThrow(/from valid to users/);
  });

  test('fails if it loses a trigger', async () => {
    const db = await open(...blog, trigger);
    await expect(run(db, [off, ...rebuild(), on])).rejects.toThrow(/loses its trigger\(s\) audit/);
    await run(await open(...blog, trigger), [off, ...rebuild(), on, trigger]);
  });

  const byMail = 'CREATE UNIQUE INDEX By_Mail on t (Mail)';
  const withMail = ['create table t (id, mail, name)', byMail, "insert into t values (1, 2, 'Ann')"];
  const rebuildAs = (columns: string) => [
    `create table copy (${columns})`,
    'insert into copy select * from t',
    'drop table t',
    'alter table copy rename to t',
  ];
  const plain = rebuildAs('id, mail, name');

  test('fails if it loses a unique index, until it creates that again', async () => {
    const db = await open(...withMail);
    const weaker = ['create unique index i on t (mail, name)', 'create unique index j on t (mail) where id'];
    await expect(run(db, [...plain, ...weaker])).rejects.toThrow(
      `unique index(es) by_mail. Add DROP INDEX before the rebuild, or this after it: ${byMail}`,
    );
    await expect(run(db, plain)).rejects.toThrow('by_mail');
    await run(db, [...plain, byMail]);
    expect(await values(db, leftovers)).toEqual([]);
  });

  test.each([
    ['(lower(mail))', '(lower(name))'],
    ['(mail) where id = 1', '(mail) where id = 2'],
    ['(mail collate nocase)', '(mail)'],
  ])('fails if it replaces a unique index on %s by one on %s', async (former, other) => {
    const index = (name: string, terms: string) => `create unique index ${name} on t ${terms}`;
    const rebuildWith = async (step: string) =>
      run(await open(...withMail.with(1, index('former', former))), [...plain, step]);
    await expect(rebuildWith(index('other', other))).rejects.toThrow('unique index(es) former.');
    await rebuildWith(index('renamed', former));
  });

  test('may drop, rename or replace a unique index, and lose that of an empty table', async () => {
    for (const steps of [
      ['drop index by_mail', ...plain],
      [...plain, 'create unique index other on t (mail)'],
      [...plain, 'create unique index by_mail on t (mail, name)'],
      rebuildAs('id, mail unique, name'),
      rebuildAs('id, mail integer primary key, name'),
      ['delete from t', ...plain],
    ])
      await run(await open(...withMail), steps);
  });

  test('that renames first needs legacy_alter_table', async () => {
    const steps = [
      off,
      'alter table users rename to former',
      'create table users (id integer primary key)',
      'insert into users select * from former',
      'drop table former',
      on,
    ];
    await expect(run(await open(...blog), steps)).rejects.toThrow(/from posts to former/);
    await run(await open(...blog), ['pragma legacy_alter_table = on', ...steps]);
  });

  test.each([
    [/audit/, rebuild()],
    [/audit/, renamingFirst],
    [/from posts to users/, [...rebuild('where false'), trigger]],
  ])('fails with %s again when the app restarts', async (message, steps) => {
    const db = await open(...blog, trigger);
    await expect(run(db, [off, ...steps, on])).rejects.toThrow(message);
    await expect(run(db, [off, ...steps, on])).rejects.toThrow(message);
    await run(db, [off, ...rebuild(), on, 'insert or ignore into users values (1)', trigger]);
    expect(await values(db, leftovers)).toEqual([]);
  });

  test.each([[renamingFirst], [copyingTwice]])('keeps the sequence in order %#', async (steps) => {
    const db = await open(...blog);
    await run(db, [off, ...steps, on]);
    expect(await values(db, 'insert into users default values returning id')).toEqual([3]);
  });

  test.each(['', 'without rowid'])(
    'fails if a full-text index would find other rows (%j)',
    async (option) => {
      const db = await open(
        'create table docs (body primary key)',
        "insert into docs (rowid, body) values (2, 'apple'), (3, 'pear')",
        "create virtual table search using fts5 (body, content = 'Docs')",
      );
      const copyInto = (suffix: string) => [
        `create table copy (body primary key) ${suffix}`,
        'insert into copy (body) select body from docs',
        'drop table docs',
        'alter table copy rename to docs',
      ];
      await expect(run(db, copyInto(option))).rejects.toThrow(/changes the rowids of docs/);
      await run(db, [...copyInto(''), "insert into search (search) values ('rebuild')"]);
      expect(await values(db, "select body from search('apple')")).toEqual(['apple']);
      await run(db, ['drop table search', ...copyInto(option), ...copyInto(option)]);
    },
  );

  test('is not assumed for a table that is archived and dropped', async () => {
    const db = await open(...blog, trigger, 'drop table posts');
    await run(db, ['create table archive as select * from users', 'drop table users']);
    expect(await values(db, 'select * from archive')).toEqual([1]);
  });

  test('leaves other cascades alone', async () => {
    for (const steps of [['drop table users'], [off, ...rebuild(), on, 'delete from users']]) {
      const db = await open(...blog);
      await run(db, steps);
      expect(await values(db, 'select * from posts')).toEqual([]);
    }
  });
});

test('a batch needs no pragma, and its results and errors hide the added statements', async () => {
  const db = await open(...blog);
  expect((await batch(db, [...rebuild(), 'select * from posts'])).map(({ rows }) => rows.flat())).toEqual([
    [],
    [],
    [],
    [],
    [1],
  ]);
  await expect(batch(db, [...rebuild(), 'select absent'])).rejects.toThrow(/^statement 5 of/);
  expect(await values(db, 'select name from sqlite_schema order by 1')).toEqual([
    'posts',
    'sqlite_sequence',
    'users',
  ]);
});

test.each([
  ['insert into users values (7)', [1, 5, 7]],
  ['update users set id = 6 where id = 5', [1, 6]],
  ['delete from users where id = 5', [1]],
])('Kysely keeps a concurrent "%s" that the copy lacks', async (write, ids) => {
  const db = await open(...blog, 'insert into users values (5)');
  const steps: Step[] = [off, ...rebuild(), on];
  await expect(
    withKysely(
      db,
      steps.toSpliced(3, 0, () => values(db, write)),
    ),
  ).rejects.toThrow(/users was written to/);
  await withKysely(db, ['drop table [new "users]', ...steps]);
  expect(await values(db, 'select id from users')).toEqual(ids);
  expect(await values(db, leftovers)).toEqual([]);
});

test('the check of a million children does not use up the limits of a small rebuild', async () => {
  const db = await open(...blog);
  const insert =
    'with n(i) as (select 1 union all select i + 1 from n limit 50000) insert into posts select 1 from n';
  for (let count = 0; count < 24; count++) await values(db, insert);
  await expect(batch(db, rebuild())).resolves.toHaveLength(4);
});

test('Kysely rejects a rebuild without the pragma in the same migration', async () => {
  const db = await open(...blog);
  await expect(withKysely(db, [off], rebuild())).rejects.toThrow(/would delete or change rows of posts/);
  expect(await values(db, 'select * from posts')).toEqual([1]);
});

test.each([off, 'pragma legacy_alter_table = on'])('%s is rejected where it has no effect', async (text) => {
  const db = await open();
  await expect(db.query(text)).rejects.toThrow(/only within/);
  await expect(db.run(text)).rejects.toThrow(/only within/);
  await expect(kysely.sql.raw(text).execute(kyselyOn(db))).rejects.toThrow(/only within/);
});

test('Kysely finishes a migration that release 0.8.0 has left with notes of unique indexes', async () => {
  const db = await open(
    ...blog,
    'create table quorate_migration_unfinished (kind, name, value, primary key (kind, name))',
  );
  const rules = JSON.stringify([JSON.stringify(['once', unique])]);
  await db.run("insert into quorate_migration_unfinished values ('rules', 'users', ?)", [rules], patient);
  await withKysely(db, ['select 1']);
  expect(await values(db, leftovers)).toEqual([]);
});

test('Kysely names the unique indexes and triggers of a table with rows before it drops them', async () => {
  const warnings = collectWarnings();
  await withKysely(await open(...blog, unique, 'delete from users'), [off, ...rebuild(), on, unique]);
  await withKysely(await open(...blog), [off, ...rebuild(), on]);
  expect(warnings).toEqual([]);
  const db = await open(...blog, unique, trigger);
  // This write makes the DROP itself fail, so the warning has preceded it.
  const write = () => values(db, 'insert into users default values');
  const steps = [off, ...rebuild().slice(0, 2), write, ...rebuild().slice(2)];
  await expect(withKysely(db, steps)).rejects.toThrow('was written to');
  expect(warnings).toEqual([expect.stringMatching(/about to drop users.*INDEX Once.*TRIGGER audit/)]);
});
