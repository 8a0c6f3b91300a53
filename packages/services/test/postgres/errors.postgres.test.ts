/** What goes wrong between an app and its PostgreSQL gives an error that names the cause, and passes with the cause. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { Cluster, type PostgresStorage } from '@quorate/cluster';
import { messageOf, systemClock } from '@quorate/core';
import { statementsFor } from '@quorate/storage/stores/postgres/schema';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { lastingMemory } from '../../../storage/src/stores/lasting-value.ts';
import { Database, type DatabaseParts } from '../../../storage/src/stores/postgres/database.ts';
import { loadDriver } from '../../../storage/src/stores/postgres/pg-driver.ts';
import { authorityIn } from '../../../storage/test/stores/etcd/certificates.ts';
import {
  eventually,
  password,
  patient,
  RealPostgres,
  urlOf,
} from '../../../storage/test/stores/postgres/real-postgres.ts';
import { Writers } from '../etcd/instances.ts';
import { startInstance } from './instances.ts';

declare global {
  namespace NodeJS {
    interface ProcessEnv {
      DATABASE_URL?: string;
    }
  }
}

const brief = { timeoutMs: 1_000 };
const disconnect =
  "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'quorate'";

let server: RealPostgres;
beforeAll(async () => {
  server = await RealPostgres.start();
  await server.sql(`CREATE ROLE guest LOGIN PASSWORD '${password}'`);
});
afterAll(() => server?.stop());

async function expectRefused(postgres: PostgresStorage['postgres'], cause: RegExp): Promise<void> {
  const error = await startInstance(postgres).catch((error: unknown) => error);
  expect(error).toMatchObject({ code: 'ERR_NOT_ALLOWED', message: expect.stringMatching(cause) });
  expect(inspect(error, { depth: 9 })).not.toContain(password);
}

const nothing = { writes: [], reads: [], since: null, presenceKey: undefined };

/** The part of an instance that connects and inspects the schema. It is closed after the test. */
async function databaseIn(schema: string, parts: Partial<DatabaseParts>): Promise<Database> {
  const database = new Database({
    options: { url: server.url, schema, prefix: '/app' },
    access: 'create',
    driver: await loadDriver(),
    clock: systemClock,
    nonce: randomUUID,
    ...parts,
  });
  onTestFinished(() => database.close());
  return database;
}

test('a renamed schema is rejected, because its functions use the schema that has the old name', async () => {
  await (await startInstance({ url: server.url, schema: 'before' })).stop();
  await server.sql('ALTER SCHEMA before RENAME TO after');
  await expectRefused({ url: server.url, schema: 'after' }, /the schema after was renamed/);
});

test('dropped tables are not created again, and the statement in the error lets the app start', async () => {
  const postgres = { url: server.url, schema: 'Reset' };
  await server.sql('SET ROLE shop', statementsFor('Reset').install);
  await server.sql('DROP TABLE "Reset".keys, "Reset".commits, "Reset".prefixes');
  const error = await startInstance(postgres).catch((error: unknown) => error);
  expect(error).toMatchObject({
    code: 'ERR_NOT_ALLOWED',
    message: expect.stringMatching(/lacks keys, commits, prefixes.*finish the restore.*run: DROP/),
  });
  await server.sql(messageOf(error).replace(/.*run: /, ''));
  await (await startInstance(postgres)).stop();
});

test('missing tables count as a restore for three seconds, and missing primary keys for longer', async () => {
  await server.sql('SET ROLE shop', statementsFor('slow').install, 'ALTER TABLE slow.keys RENAME TO later');
  let nowMs = 0;
  const database = await databaseIn('slow', { clock: { ...systemClock, nowMs: () => nowMs } });
  await expect(database.exchange(nothing)).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
  nowMs = 2_999;
  await expect(database.exchange(nothing)).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
  nowMs = 3_000;
  await expect(database.exchange(nothing)).rejects.toMatchObject({ code: 'ERR_NOT_ALLOWED' });
  await server.sql(
    'ALTER TABLE slow.later RENAME TO keys',
    'ALTER TABLE slow.keys DROP CONSTRAINT keys_pkey',
  );
  await expect(database.exchange(nothing)).rejects.toMatchObject({
    code: 'ERR_NO_QUORUM',
    message: expect.stringContaining('the tables are being restored'),
  });
});

test('a URL is not taken for a directory', async () => {
  const error = await Cluster.start({ storage: { directory: server.url } }).catch((error: unknown) => error);
  expect(error).toMatchObject({
    code: 'ERR_OPTION_INVALID',
    message: expect.stringContaining('postgres: URL'),
  });
  expect(inspect(error, { depth: 9 })).not.toContain(password);
});

test('a start fails at once, and names the cause', async () => {
  await using standby = await server.startStandby();
  const pooler = await server.startPooler();
  for (const at of [server, pooler]) {
    await expectRefused(
      urlOf(at).replace(password, `${password}2`),
      /authentication failed.*check the user and the password/,
    );
    await expectRefused(urlOf(at, { database: 'shpo' }), /database.*shpo.*create the database/);
  }
  await expectRefused(urlOf(server, { user: 'guest' }), /permission denied.*`quorate schema quorate` prints/);
  await expectRefused(`${server.url}&options=-cwork_mme=1MB`, /work_mme.*check the settings in the URL/);
  await expectRefused(
    `${urlOf(pooler)}&statement_timeout=9000`,
    /unsupported startup parameter.*statement_timeout.*ignore_startup_parameters/,
  );
  await expectRefused(standby.url, /use the URL of the primary/);
  await expectRefused(server.url.replace('disable', 'verify-full'), /does not support SSL.*sslmode/);
  await expectRefused(
    { url: server.url, passwordFile: join(server.folder, 'none') },
    /cannot read passwordFile: ENOENT/,
  );
});

test('one line starts an instance, and rejects a missing variable', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const start = async (url: string | undefined) => {
    vi.stubEnv('DATABASE_URL', url);
    await using cluster = await Cluster.start({ storage: { postgres: process.env.DATABASE_URL } });
    return [cluster.isOnStore, cluster.status().algorithm];
  };
  await expect(start(undefined)).rejects.toThrow('option storage.postgres: undefined is not allowed');
  expect(await start(server.url)).toEqual([true, 'postgres']);
});

test('simultaneous first starts share one schema, and afterwards rights on its rows suffice', async () => {
  const postgres = { url: server.url, schema: 'Shop-1', prefix: '/a.b' };
  const [one, other] = await Promise.all([
    startInstance(postgres),
    startInstance(postgres),
    startInstance(postgres),
  ]);
  await one.propose('first', patient);
  expect(await other.query('size', patient)).toBe(1);
  const asGuest = { ...postgres, url: urlOf(server, { user: 'guest' }) };
  await server.sql(
    'GRANT USAGE ON SCHEMA "Shop-1" TO guest',
    'GRANT SELECT ON ALL TABLES IN SCHEMA "Shop-1" TO guest',
  );
  await expectRefused(asGuest, /permission denied for the tables/);
  await server.sql('GRANT INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA "Shop-1" TO guest');
  await (await startInstance(asGuest)).propose('second', patient);
});

test('calls name each cause, and resume when it ends', async () => {
  const passwordFile = join(server.folder, 'password');
  writeFileSync(passwordFile, `${password}\n`);
  const instance = await startInstance({
    url: server.url.replace(`:${password}`, ''),
    schema: 'outages',
    passwordFile,
  });
  const writers = new Writers([instance], { fillBytes: 12 });
  const alter = (...texts: string[]) =>
    server.tool('psql', '--dbname=template1', ...texts.map((text) => `--command=${text}`));
  const outage = async (begin: () => unknown, cause: RegExp, end: () => unknown): Promise<void> => {
    await writers.progress();
    await begin();
    await eventually(() => expect(instance.query('size', brief)).rejects.toThrow(cause));
    await end();
    await writers.progress();
  };
  await outage(
    () => alter("ALTER ROLE shop PASSWORD 'rotated'", disconnect),
    /password authentication failed/,
    () => writeFileSync(passwordFile, 'rotated'),
  );
  await server.sql(`ALTER ROLE shop PASSWORD '${password}'`);
  writeFileSync(passwordFile, password);
  await outage(
    () => alter('ALTER ROLE shop CONNECTION LIMIT 0', disconnect),
    /too many connections/,
    () => alter('ALTER ROLE shop CONNECTION LIMIT -1'),
  );
  await outage(
    () =>
      alter(
        'ALTER ROLE shop NOLOGIN',
        disconnect,
        'ALTER DATABASE shop RENAME TO away',
        'ALTER ROLE shop LOGIN',
      ),
    /database "shop" does not exist/,
    () => alter('ALTER DATABASE away RENAME TO shop'),
  );
  await outage(
    () => server.sql('REVOKE USAGE ON SCHEMA outages FROM shop'),
    /permission denied/,
    () => server.sql('GRANT USAGE ON SCHEMA outages TO shop'),
  );
  await writers.expectKeptIn(instance);
  expect(writers.errors).toEqual([]);
  // The statement of a failed exchange is logged, and has no values.
  expect(server.log.filter((line) => /STATEMENT:.*outages/.test(line))).toContainEqual(
    expect.stringContaining('exchange_1($1, $2,'),
  );
  expect(
    [...server.log, ...instance.warnings].filter((line) => /live\/log|opensesame2|rotated/.test(line)),
  ).toEqual([]);
});

test('a start without a free connection waits, and says why it has failed', async () => {
  await server.sql('ALTER ROLE guest CONNECTION LIMIT 0');
  await expect(
    startInstance(urlOf(server, { user: 'guest' }), { startTimeoutMs: 5_000 }),
  ).rejects.toMatchObject({
    code: 'ERR_NO_QUORUM',
    message: expect.stringMatching(/too many connections.*one free connection/),
  });
});

test('on a full disk commands are rejected, reads and backups work, and commands resume by themselves', async () => {
  const instance = await startInstance({ url: server.url, schema: 'filled' });
  await instance.propose('before', patient);
  // The table of large values is still empty. As a link to /dev/full, it gets ENOSPC from the kernel when it has to grow.
  const path = await server.sql(
    "SELECT pg_relation_filepath(reltoastrelid) FROM pg_class WHERE oid = 'filled.keys'::regclass",
  );
  const file = join(server.data, path);
  await server.run('mv', file, `${file}-kept`);
  await server.run('ln', '-s', '/dev/full', file);
  await server.sql(disconnect);
  const full = {
    code: 'ERR_DISK_FULL',
    message: expect.stringMatching(/No space left on device.*disk of the database is full/),
  };
  const writers = new Writers([instance], { fillBytes: 20_000, timeoutMs: 1_000 });
  await eventually(() => expect(writers.errors).toContainEqual(expect.objectContaining(full)));
  await expect(instance.propose('small', patient)).rejects.toMatchObject(full);
  expect(await instance.query('all', patient)).toEqual([['before', 1]]);
  await instance.backup(join(server.folder, 'while-full'));
  await expect(instance.propose('small', patient)).rejects.toMatchObject(full);
  await server.run('mv', `${file}-kept`, file);
  await server.sql(disconnect);
  await writers.progress();
  await writers.expectKeptIn(instance);
  expect(instance.warnings.filter((line) => line.includes('until PostgreSQL has space'))).toHaveLength(1);
});

test('a backup of a mistyped schema or prefix creates nothing', async () => {
  await (await startInstance({ url: server.url, schema: 'typed' })).stop();
  const state = () => server.sql('SELECT count(*) FROM pg_namespace', 'SELECT count(*) FROM typed.prefixes');
  const before = await state();
  for (const place of [{ schema: 'mistyped' }, { schema: 'typed', prefix: '/mistyped' }])
    for (const close of [false, true])
      await expect(
        Cluster.backup(join(server.folder, 'none'), { postgres: { url: server.url, ...place }, close }),
      ).rejects.toMatchObject({ code: 'ERR_NOT_FOUND' });
  expect(await state()).toBe(before);
});

test('a server that requires TLS says so, its certificate is verified, and fsync = off causes a warning', async () => {
  const { ca, cert, key } = authorityIn(server.folder)('server');
  const own = join(server.folder, 'own.pem');
  writeFileSync(`${own}.source`, readFileSync(cert, 'utf8') + readFileSync(key, 'utf8'));
  await server.run('install', '--mode=600', `${own}.source`, own);
  const rules = join(server.folder, 'only-tls.conf');
  writeFileSync(rules, 'host all postgres 127.0.0.1/32 trust\nhostssl all shop 127.0.0.1/32 scram-sha-256\n');
  await server.restart(
    'ssl=on',
    `ssl_cert_file=${own}`,
    `ssl_key_file=${own}`,
    `hba_file=${rules}`,
    'fsync=off',
  );
  await expectRefused(server.url, /no encryption; if the server requires TLS, add sslmode=verify-full/);
  const url = server.url.replace('disable', 'verify-full');
  await expectRefused(url, /certificate.*sslrootcert/);
  const instance = await startInstance({ url: `${url}&sslrootcert=${ca}`, schema: 'secure' });
  await instance.propose({ id: 'large', fill: new Uint8Array(2 ** 20) }, patient);
  expect(instance.warnings).toEqual([expect.stringContaining('fsync = off')]);

  // Both ways to encrypt without verifying, which the guide names. The setting makes the server look like Neon.
  const warn = vi.fn();
  const likeNeon = `${server.url.replace('sslmode=disable', '')}options=-cneon.safekeepers=one:5454`;
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [variable, parameters] of [
    ['no-verify', ''],
    [undefined, '&sslmode=require&uselibpqcompat=true'],
  ]) {
    vi.stubEnv('PGSSLMODE', variable);
    const options = { url: likeNeon + parameters, schema: 'secure', prefix: '/app' };
    const database = await databaseIn('secure', { options, instance: { seen: lastingMemory(), warn } });
    await database.exchange(nothing);
  }
  expect(warn).not.toHaveBeenCalled();
});
