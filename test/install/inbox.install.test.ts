/**
 * The transactions of the newest database libraries, and their tools for migrations, beside the inbox and the views. Needs
 * the npm registry and PostgreSQL. `QUORATE_APPS` keeps the installed packages.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { RealPostgres } from '../../packages/storage/test/stores/postgres/real-postgres.ts';
import { App } from './app.ts';
import { linkQuorate } from './embed/room-app.ts';
import { installTool } from './sources.ts';

/** Prisma 7 would download the engine of its migrations, which generating a client does not need. */
const offline = {
  DO_NOT_TRACK: '1',
  CHECKPOINT_DISABLE: '1',
  NO_UPDATE_NOTIFIER: '1',
  PRISMA_SCHEMA_ENGINE_BINARY: process.execPath,
};

async function appWith(name: string, packages: readonly string[], url: string): Promise<App> {
  const temporary = mkdtempSync(join(tmpdir(), 'quorate-inbox-'));
  onTestFinished(() => rmSync(temporary, { recursive: true, force: true }));
  const node =
    Number.parseInt(process.versions.node, 10) >= 24 ? [] : [await installTool(temporary, 'node@24')];
  const { QUORATE_APPS = temporary } = process.env;
  const app = new App(join(QUORATE_APPS, name), node, { ...offline, DATABASE_URL: url });
  if (!existsSync(join(app.folder, 'node_modules/quorate'))) {
    app.write('package.json', { private: true, type: 'module' });
    await app.run('npm', 'install', '--no-audit', '--ignore-scripts', ...packages);
    linkQuorate(app);
  }
  app.write(
    'actors/ledger.js',
    `import { defineDurableActor } from 'quorate/services';
    export default defineDurableActor({
      state: { tokens: [], count: 0 },
      table: { count: 'integer' },
      methods: { add: ({ state }, token) => void (state.count = state.tokens.push(token)) },
    });`,
  );
  await app.run('node', 'node_modules/quorate/packages/cli/bin/quorate.js', 'build');
  return app;
}

/** @param libraries code that sets `libraries` to a pool, and a function that runs a transaction, for each name */
async function expectTransactionsToWork(app: App, libraries: string): Promise<void> {
  app.write(
    'main.js',
    `import assert from 'node:assert/strict';
    import { embed } from 'quorate/embed';
    import ledger from './actors/ledger.js';
    const url = process.env.DATABASE_URL;
    const patient = { timeoutMs: 60_000 };
    const quorate = embed({ actors: { ledger }, storage: { postgres: { url, actors: 'rows' } }, inbox: true });
    const { actors, afterCommit } = await quorate.open();
    ${libraries}
    for (const [name, [pool, inTransaction]] of Object.entries(libraries)) {
      const id = name + " '?$1 :a \\\\";
      let later;
      const add = async (tx, token) => {
        later = await afterCommit(tx);
        await later.actors.ledger.at(id).add(token);
      };
      await assert.rejects(inTransaction((tx) => add(tx, 1).then(() => assert.fail('undone'))), /undone/, name);
      await assert.rejects(later.actors.ledger.at(id).add(2), undefined, name);
      await inTransaction((tx) => add(tx, new Date(3)));
      await assert.rejects(later.actors.ledger.at(id).add(4), undefined, name);
      await later.delivered(patient);
      await assert.rejects(afterCommit(pool), { code: 'ERR_OPTION_INVALID' }, name);
      assert.deepEqual((await actors.ledger.get(id, patient)).tokens, [new Date(3)], name);
    }
    await quorate.close();
    console.log('done');
    process.exit();`,
  );
  // Prisma 8 warns of a database that it has not migrated yet.
  expect((await app.run('node', 'main.js')).stdout).toBe('done\n');
}

test('the newest libraries pass their transactions, and their tools leave the schemas alone', async () => {
  await using server = await RealPostgres.start();
  // Prisma's command refuses other versions of these than its own, and they are not always released together.
  const versions = JSON.parse(
    execFileSync('npm', ['view', 'prisma', 'dependencies', '--json'], { encoding: 'utf8' }),
  );
  const prisma = ['postgres', 'framework', 'family-sql', 'target-postgres', 'toolchain'].map(
    (part) => `@prisma/orm-${part}@${versions[`@prisma/orm-${part}`]}`,
  );
  const packages = ['pg', 'postgres', 'knex', 'kysely', 'drizzle-orm', 'drizzle-kit', 'prisma', ...prisma];
  const app = await appWith('inbox', packages, server.url);
  const writeContract = (fields: string): void =>
    app.write(
      'contract.prisma',
      `// use prisma-8\ncapabilities {\n  +postgres15\n  +postgresDriver\n}\nmodel Patient {\n  id Int @id\n${fields}}\n`,
    );
  writeContract('');
  app.write(
    'prisma.config.ts',
    `import { defineConfig } from '@prisma/orm-postgres/config';
    import { definePrismaConfig } from 'prisma/config';
    export default definePrismaConfig({
      orm: defineConfig({ contract: './contract.prisma', db: { connection: process.env.DATABASE_URL } }),
    });`,
  );
  const run = (tool: string, ...args: string[]) =>
    app.run(join(app.folder, 'node_modules/.bin', tool), ...args);
  await run('prisma', 'contract', 'emit');
  await expectTransactionsToWork(
    app,
    `import pg from 'pg';
    import postgres from 'postgres';
    import knex from 'knex';
    import { Kysely, PostgresDialect } from 'kysely';
    import { drizzle } from 'drizzle-orm/node-postgres';
    import { drizzle as drizzleOnPostgresJs } from 'drizzle-orm/postgres-js';
    import prisma from '@prisma/orm-postgres/runtime';
    import { contractFromJson } from '@prisma/orm-postgres/static';
    import contractJson from './contract.json' with { type: 'json' };
    const pool = new pg.Pool({ connectionString: url });
    const client = await pool.connect();
    const by = (method, db) => [db, (work) => db[method](work)];
    const kysely = new Kysely({ dialect: new PostgresDialect({ pool }) });
    const libraries = {
      pg: [pool, (work) => client.query('BEGIN').then(() => work(client)).then(
        () => client.query('COMMIT'),
        (error) => client.query('ROLLBACK').then(() => Promise.reject(error)),
      )],
      postgres: by('begin', postgres(url, { transform: postgres.camel })),
      knex: by('transaction', knex({ client: 'pg', connection: url })),
      kysely: [kysely, (work) => kysely.transaction().execute(work)],
      drizzle: by('transaction', drizzle(url)),
      drizzleOnPostgresJs: by('transaction', drizzleOnPostgresJs(url)),
      prisma: by('transaction', prisma({ contract: contractFromJson(contractJson), url })),
    };`,
  );

  await server.sql("SELECT quorate_inbox.send('ledger', 'a', 'add')");
  const dump = async () =>
    (await server.tool('pg_dump', '--schema=quorate*', 'shop')).replaceAll(/^\\(un)?restrict .*/gm, '');
  const before = await dump();
  expect(before).toContain('VIEW quorate_views.ledger');
  app.write(
    'drizzle.config.js',
    `export default { dialect: 'postgresql', schema: './tables.js', dbCredentials: { url: process.env.DATABASE_URL } };`,
  );
  for (const more of ['', ', paid: integer()']) {
    app.write(
      'tables.js',
      `import { integer, pgTable } from 'drizzle-orm/pg-core';
      export const invoices = pgTable('invoices', { number: integer().primaryKey()${more} });`,
    );
    await run('drizzle-kit', 'push');
  }
  await server.sql('SELECT paid FROM invoices', 'DROP TABLE invoices');
  rmSync(join(app.folder, 'migrations'), { recursive: true, force: true });
  await run('prisma', 'migration', 'plan', '--name', 'first');
  await run('prisma', 'db', 'migrate');
  writeContract('  name String?\n');
  await run('prisma', 'contract', 'emit');
  await run('prisma', 'db', 'update');
  expect(
    await server.sql("SELECT count(*) FROM information_schema.columns WHERE table_schema = 'public'"),
  ).toBe('2');
  expect(await dump()).toBe(before);
});

test('Prisma 7 passes its transactions', async () => {
  await using server = await RealPostgres.start();
  const app = await appWith(
    'inbox-prisma-7',
    ['prisma@7', '@prisma/client@7', '@prisma/adapter-pg@7'],
    server.url,
  );
  app.write(
    'schema.prisma',
    'generator client {\n  provider = "prisma-client-js"\n}\ndatasource db {\n  provider = "postgresql"\n}\nmodel Patient {\n  id Int @id\n}\n',
  );
  await app.run(join(app.folder, 'node_modules/.bin/prisma'), 'generate');
  await expectTransactionsToWork(
    app,
    `import { PrismaPg } from '@prisma/adapter-pg';
    import client from '@prisma/client';
    const db = new client.PrismaClient({ adapter: new PrismaPg({ connectionString: url }) });
    const libraries = { prisma: [db, (work) => db.$transaction(work, { maxWait: 60_000, timeout: 60_000 })] };`,
  );
});

test('the bench measures the inbox beside pg-boss', async () => {
  const app = await appWith('inbox-pg-boss', ['pg', 'pg-boss'], '');
  const flags = [
    '--clients',
    '2',
    '--calls',
    '2',
    '--rounds',
    '1',
    '--duration',
    '200ms',
    '--json',
    'result.json',
  ];
  await app.run('node', 'node_modules/quorate/packages/bench/bin/quorate-bench.js', 'inbox', ...flags);
  const rates = { ratio: expect.toSatisfy((ratio: number) => ratio > 0 && Number.isFinite(ratio)) };
  expect(JSON.parse(readFileSync(join(app.folder, 'result.json'), 'utf8')).rows).toMatchObject([
    { stored: rates, byActors: rates, asJobs: rates },
  ]);
});
