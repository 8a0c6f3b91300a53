/** Settings that administrators and providers give a server: TLS, timeouts, row-level security, and those of Neon. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { systemClock } from '@quorate/core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { Connection } from '../../../storage/src/stores/postgres/connection.ts';
import { loadDriver } from '../../../storage/src/stores/postgres/pg-driver.ts';
import { statementsFor } from '../../../storage/src/stores/postgres/schema.ts';
import { authorityIn } from '../../../storage/test/stores/etcd/certificates.ts';
import { password } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { breaksIn, eventually, installForRole, onRows, patient, RealPostgres, Site } from '../rows/site.ts';
import { newToken, startInstance } from './instances.ts';

let server: RealPostgres;
beforeAll(async () => {
  server = await RealPostgres.start();
});
afterAll(() => server?.stop());

async function connectionTo(url: string): Promise<Connection> {
  const options = { url, schema: 'quorate', prefix: '/app' };
  const connection = new Connection({ driver: await loadDriver(), clock: systemClock, options });
  onTestFinished(() => connection.close());
  return connection;
}

async function hasTransactionTimeout(): Promise<boolean> {
  return (await server.sql("SELECT count(*) FROM pg_settings WHERE name = 'transaction_timeout'")) === '1';
}

test.for(['statement_timeout', 'transaction_timeout'])(
  'a commit that always exceeds %s fails, and other actors go on',
  async (setting, { skip }) => {
    skip(setting === 'transaction_timeout' && !(await hasTransactionTimeout()));
    await using site = new Site();
    const { actors } = await site.app(onRows(server, { schema: setting }));
    // The limit is set only for this commit, so that a busy machine fails no other.
    const exceed =
      setting === 'transaction_timeout'
        ? 'SET LOCAL transaction_timeout = 1; PERFORM pg_sleep(4)'
        : 'RAISE query_canceled';
    await server.sql(`CREATE FUNCTION ${setting}.slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN ${exceed}; RETURN NEW; END';
      CREATE TRIGGER slow BEFORE INSERT ON ${setting}.actor_states FOR EACH ROW WHEN (NEW.id = 'huge') EXECUTE FUNCTION ${setting}.slow()`);
    await expect(actors.at('huge', patient).charge()).rejects.toMatchObject({ code: 'ERR_OUTCOME_UNKNOWN' });
    expect(await actors.at('ada', patient).charge()).toBe(1);
  },
);

test('the snapshot of a backup outlasts transaction_timeout', async ({ skip }) => {
  skip(!(await hasTransactionTimeout()));
  const connection = await connectionTo(`${server.url}&options=-ctransaction_timeout=1000`);
  await connection.send(statementsFor('quorate').freeze);
  expect(await connection.send('SELECT 1 FROM pg_sleep(1.2)')).toEqual(['1']);
});

test('row-level security is named, causes no break, and is harmless with a policy for the role', async () => {
  await using site = new Site();
  const [schema, brief] = ['hidden', { timeoutMs: 500 }];
  const postgres = onRows(server, { schema });
  await installForRole(server, schema);
  const { cluster, actors } = await site.app(postgres);
  await actors.at('ada', patient).charge();
  for (const table of ['keys', 'commits', 'prefixes', 'actor_states']) {
    const text = `row-level security hides the rows of ${table} from the role shop`;
    await server.sql(`CREATE POLICY other ON hidden.${table} TO postgres USING (true);
      ALTER TABLE hidden.${table} ENABLE ROW LEVEL SECURITY`);
    await eventually(() => expect(actors.get('ada', brief)).rejects.toThrow(text));
    if (table === 'commits' || table === 'actor_states')
      await expect(Cluster.backup(join(server.folder, table), { postgres })).rejects.toThrow(text);
    if (table === 'keys')
      await expect(site.start(postgres)).rejects.toMatchObject({
        code: 'ERR_NOT_ALLOWED',
        message: expect.stringContaining(`${text}; disable it`),
      });
    await server.sql(`CREATE POLICY own ON hidden.${table} TO shop USING (true)`);
    expect((await actors.get('ada', patient))?.owed).toBe(1);
  }
  await cluster.stop();
  expect(await (await site.app(postgres)).actors.at('ada', patient).charge()).toBe(2);
  expect(await breaksIn(server, schema)).toBe(0);
});

test('on Neon another timeline is a break, but a wake and the update from revision 1 are none', async () => {
  const onTimeline = (id: string) => server.restart(`neon.timeline_id=${id}`);
  const run = async (): Promise<number> => {
    const instance = await startInstance({ url: server.url, schema: 'neon' });
    return newToken(instance).finally(() => instance.stop());
  };
  await onTimeline('a');
  await run();
  await server.sql(
    `UPDATE neon.prefixes SET standing = standing || jsonb_build_object('timeline', left(standing->>'timeline', -2))`,
    `DO $old$ BEGIN EXECUTE regexp_replace(pg_get_functiondef('neon.exchange_1'::regproc), '-- Revision [0-9]+', ''); END $old$`,
  );
  await onTimeline('a');
  const before = await run();
  expect(await breaksIn(server, 'neon')).toBe(0);
  await onTimeline('b');
  expect(await run()).toBeGreaterThan(before + 1_000_000);
  expect(await breaksIn(server, 'neon')).toBe(1);
});

test('without a mode, a connection to another machine is encrypted wherever the server admits that', async () => {
  // This spelling of the loopback address stands for another machine.
  const url = server.url.replace('127.0.0.1', '127.1').replace('?sslmode=disable', '');
  const isEncrypted = async (at = url) =>
    (await (await connectionTo(at)).send('SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()'))[0];
  expect(await isEncrypted()).toBe('f');

  const { cert, key } = authorityIn(server.folder)('server');
  const [own, rules] = [join(server.folder, 'own.pem'), join(server.folder, 'rules.conf')];
  writeFileSync(`${own}.source`, readFileSync(cert, 'utf8') + readFileSync(key, 'utf8'));
  await server.run('install', '--mode=600', `${own}.source`, own);
  const restart = (kind: string, ...settings: string[]): Promise<void> => {
    writeFileSync(rules, `${kind} all shop 127.0.0.1/32 scram-sha-256\n`);
    const files = [`ssl_cert_file=${own}`, `ssl_key_file=${own}`, `hba_file=${rules}`];
    return server.restart('ssl=on', ...files, ...settings);
  };
  await restart('host');
  const urls = [url, `${url}?sslmode=disable`, url.replace('127.1', '127.0.0.1')];
  expect(await Promise.all(urls.map((one) => isEncrypted(one)))).toEqual(['t', 'f', 'f']);
  await expect(isEncrypted(`${url}?sslmode=verify-full`)).rejects.toThrow('certificate');

  await restart('hostssl');
  await expect(isEncrypted(url.replace(password, 'wrong'))).rejects.toThrow('password authentication failed');
  await restart('hostnossl');
  expect(await isEncrypted()).toBe('f');
  await restart('host', 'ssl_min_protocol_version=TLSv1', 'ssl_max_protocol_version=TLSv1.1');
  expect(await isEncrypted()).toBe('f');
});
