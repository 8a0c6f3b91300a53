/** The command with `storage.postgres` in its configuration file, against a real PostgreSQL. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Kv } from '@quorate/services';
import { expect, test, vi } from 'vitest';
import { password, patient, RealPostgres } from '../../storage/test/stores/postgres/real-postgres.ts';
import { Folder } from './command.ts';

test('schema, restore, status, inspect, serve, the console, keys and backup work from one file', async () => {
  await using server = await RealPostgres.start();
  const folder = new Folder();
  const postgres = { url: server.url.replace(`:${password}`, ''), schema: 'app', passwordFile: './password' };
  folder.write('conf/app.json', { storage: { postgres } });
  const run = (line: string) => folder.run(`${line} --config conf/app.json`);
  const call = (line: string) => folder.call(`${line} --config conf/app.json`);
  const failure = (code: number, text: string) => ({ code, stderr: expect.stringContaining(text) });
  const success = (text: string | RegExp) => ({ code: 0, stdout: expect.stringMatching(text) });
  {
    await using cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
    await (await Kv.open(cluster, patient)).put('greeting', 'hello', patient);
    await cluster.backup(join(folder.path, 'in'));
  }

  for (const line of ['restore in', 'status --config'])
    expect(await folder.call(`${line} ${server.url}`)).toMatchObject(failure(2, 'is not a path'));

  folder.write('conf/password', 'mistaken\n');
  expect(await call('status')).toMatchObject(failure(1, 'ERR_NOT_ALLOWED'));
  folder.write('conf/password', `${password}\n`);
  for (const line of ['status', 'get greeting'])
    expect(await call(line)).toMatchObject(failure(1, 'ERR_NOT_FOUND'));
  expect(await server.sql("SELECT to_regnamespace('app')")).toBe('');
  expect(await folder.call('schema a;b')).toMatchObject(failure(2, '1 to 63 letters'));
  const { stdout: schema } = await folder.run('schema app');
  const grants = (await folder.run('help schema')).stdout.match(/GRANT [^;]*;/g) ?? [];
  await server.sql(schema, schema, ...grants.map((grant) => grant.replace(/\bquorate\b/, 'app')));
  await server.tool('pg_dump', '--role=shop', '--schema=app', 'shop');
  expect(await server.sql("SELECT to_regclass('app.actor_states')")).toBe('app.actor_states');
  expect(await run('restore in')).toMatchObject(success('/app in PostgreSQL'));
  expect(await run('get greeting')).toMatchObject(success('hello'));

  const serving = folder.start('serve conf/app.json');
  const showing = folder.start('console --port 0 --config conf/app.json');
  await serving.logged(/^ready/);
  const page = await vi.waitUntil(() => /http:\/\/\S+/.exec(showing.stdout)?.[0], {
    timeout: patient.timeoutMs,
  });
  expect((await fetch(page)).status).toBe(200);
  const status = await run('status --json');
  expect([status.code, JSON.parse(status.stdout)]).toMatchObject([
    0,
    { kind: 'postgres', state: 'open', instances: [{}, {}] },
  ]);
  await showing.end('SIGTERM');
  expect(await serving.end('SIGTERM')).toMatchObject({ code: 0 });

  expect(await run('backup out --close')).toMatchObject(success('2 groups'));
  expect(await run('inspect')).toMatchObject(success(/State +closed.*No damage found/s));
  await server.sql("DELETE FROM app.keys WHERE key LIKE '/app/@/0/chunks/%'");
  expect(await call('inspect')).toMatchObject({ code: 1, stdout: expect.stringContaining('is damaged') });

  const directory = join(folder.path, 'data');
  await Cluster.restore(join(folder.path, 'out'), { directory });
  await using cluster = await Cluster.start({ storage: { directory } });
  expect(await (await Kv.open(cluster, patient)).get('greeting', patient)).toMatchObject({ value: 'hello' });
  expect(folder.output).not.toMatch(new RegExp(`mistaken|${password}`));
});
