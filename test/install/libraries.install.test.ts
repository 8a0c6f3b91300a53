/** The examples of the adapters, as the guides have them, on the newest releases. Needs the npm registry. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { root } from '../../build/workspace.js';
import { App } from './app.ts';
import { installTool, pack } from './sources.ts';

const newest = [
  'kysely',
  'drizzle-orm',
  'keyv',
  'express',
  'express-session',
  'fastify',
  '@fastify/cookie',
  '@fastify/session',
];

/** The block of code in a guide that contains `text`. */
function example(page: string, text: string): string {
  const blocks = readFileSync(join(root, 'docs/guides', page), 'utf8').matchAll(/^```ts\n([\s\S]*?)^```/gm);
  return (
    [...blocks].find(([block]) => block.includes(text))?.[1] ?? expect.unreachable(`${page} lacks ${text}`)
  );
}

const programOf = (body: string): string => `
  import assert from 'node:assert/strict';
  import { Cluster } from 'quorate';
  import { Kv } from 'quorate/services';
  import { Database } from 'quorate/sql';

  const cluster = await Cluster.start({ nodes: 1, storage: 'memory', startTimeoutMs: 60_000 });
  const kv = await Kv.open(cluster, { timeoutMs: 60_000 });
  const db = await Database.open(cluster, 'shop', { timeoutMs: 60_000 });
  const secret = 's'.repeat(32);
  ${body}
  await cluster.stop();
  console.log('done');`;

const programs = {
  kysely: `
    import { Migrator } from 'kysely/migration';
    import { kyselyDialect } from 'quorate/sql';
    const up = ({ schema }) => schema.createTable('notes').addColumn('body', 'text').execute();
    const provider = { getMigrations: async () => ({ first: { up } }) };
    ${example('sql.md', 'kyselyDialect')}
    assert.ifError((await migrator.migrateToLatest()).error);
    const add = (to, body) => to.insertInto('notes').values({ body }).execute({ signal: new AbortController().signal });
    await queries.transaction().execute((tx) => add(tx, 'kept'));

    // Kysely releases a connection only when its query has ended, which these would not do by themselves.
    const patient = new kysely.Kysely({ dialect: kyselyDialect(db, kysely, { timeoutMs: 3_000_000 }) });
    const endless = (from) => from.selectFrom(kysely.sql\`(with recursive n(x) as (select 1 union all select x from n) select count(*) from n)\`.as('n')).selectAll();
    const soon = () => ({ signal: AbortSignal.timeout(500) });
    const aborted = { name: 'TimeoutError' };
    await patient.connection().execute(async (one) => {
      await assert.rejects(endless(one).execute(soon()), aborted);
      await assert.rejects(endless(one).stream(soon()).next(), aborted);
      await add(one, 'later');
    });
    const cancelled = patient.transaction().execute(async (tx) => {
      await add(tx, 'undone');
      await endless(tx).execute({ ...soon(), inflightQueryAbortStrategy: 'cancel query' });
    });
    await assert.rejects(cancelled, aborted);
    assert.deepEqual(await queries.selectFrom('notes').selectAll().execute(), [{ body: 'kept' }, { body: 'later' }]);`,
  drizzle: `
    import { drizzle as drizzleOfExecutors } from 'drizzle-next/sqlite-proxy';
    import { drizzleDatabase, drizzleMigrator } from 'quorate/sql';
    const migrationsFolder = 'migrations';
    ${example('sql.md', 'drizzleMigrator')}
    await orm.transaction((tx) => tx.run("insert into notes values ('kept')"));
    assert.deepEqual(await db.query('select body from notes'), [{ body: 'kept' }]);
    assert.throws(() => drizzleDatabase(db, drizzleOfExecutors), { code: 'ERR_OPTION_INVALID', message: /drizzle-orm@/ });`,
  keyv: `
    import Keyv from 'keyv';
    import { KeyvStore } from 'quorate/keyv';
    ${example('keys.md', 'KeyvStore')}
    await cache.set('key', 1);
    const other = new Keyv({ store: new KeyvStore(kv), namespace: 'other' });
    await other.set('key', 2);
    assert.deepEqual([await cache.get('key'), await other.get('key')], [1, 2]);
    await other.clear();
    assert.deepEqual([await cache.get('key'), await other.get('key')], [1, undefined]);`,
  express: `
    import { once } from 'node:events';
    import express from 'express';
    import session from 'express-session';
    import { expressSessionStore } from 'quorate/session';
    ${example('keys.md', 'expressSessionStore')}
    const app = express().use(sessions).get('/', ({ session }, response) => response.json((session.visits = (session.visits ?? 0) + 1)));
    const server = app.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = 'http://127.0.0.1:' + server.address().port;
    const first = await fetch(url);
    const cookie = first.headers.get('set-cookie').split(';')[0];
    assert.deepEqual([await first.text(), await (await fetch(url, { headers: { cookie } })).text()], ['1', '2']);
    server.close().closeAllConnections();`,
  fastify: `
    import fastifyCookie from '@fastify/cookie';
    import fastifySession from '@fastify/session';
    import fastify from 'fastify';
    import { fastifySessionStore } from 'quorate/session';
    const app = fastify();
    ${example('keys.md', 'fastifySessionStore')}
    app.get('/', async ({ session }) => (session.visits = (session.visits ?? 0) + 1));
    const first = await app.inject('/');
    const again = () => app.inject({ url: '/', cookies: { sessionId: first.cookies[0].value } });
    assert.deepEqual([first, await again(), await again()].map(({ body }) => body), ['1', '2', '3']);`,
};

test('the examples of the adapters run on the newest releases of their libraries', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-libraries-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  // Kysely needs Node 22, and Node 24 also runs the types of the examples.
  const app = new App(join(folder, 'app'), [await installTool(folder, 'node@24')]);
  app.write('package.json', { private: true, type: 'module' });
  app.write('migrations/meta/_journal.json', { entries: [{ tag: 'first', when: 1, breakpoints: true }] });
  app.write('migrations/first.sql', 'CREATE TABLE notes (body text)');
  const packages = [await pack(folder), ...newest, 'drizzle-next@npm:drizzle-orm@1.0.0-rc.6'];
  await app.run('npm', 'install', '--no-audit', '--ignore-scripts', '--legacy-peer-deps', ...packages);
  for (const [name, body] of Object.entries(programs)) {
    app.write(`${name}.ts`, programOf(body));
    expect.soft(await app.node(`${name}.ts`).catch(String), name).toEqual(['done']);
  }
});
