/** The command with `storage.etcd` in its configuration file, against a real etcd that demands a password. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { Kv } from '@quorate/services';
import { expect, test } from 'vitest';
import { ledgerUrl, machineUrl } from '../../cluster/test/running-cluster.ts';
import { patient, RealEtcd } from '../../storage/test/stores/etcd/real-etcd.ts';
import { Folder } from './command.ts';

test('a data command with a newer state machine does not upgrade the data', async () => {
  await using server = await RealEtcd.start();
  const storage = { etcd: server.newPrefix() };
  const folder = new Folder();
  folder.write('app.json', { storage, stateMachine: fileURLToPath(machineUrl('ledger-upgraded')) });
  await (await Cluster.start({ storage, stateMachine: ledgerUrl })).stop();
  expect(await folder.run('put count 1 --config app.json')).toMatchObject({ code: 0 });
  await using cluster = await Cluster.start({ storage, stateMachine: ledgerUrl });
  expect(await cluster.propose('next', patient)).toMatchObject({ id: 'next' });
});

test('restore, status, inspect, serve and backup work from one file', async () => {
  await using server = await RealEtcd.start('--bcrypt-cost=4');
  for (const line of ['user add root:right', 'user grant-role root root', 'auth enable'])
    await server.ctl(...line.split(' '));
  server.operatorFlags = ['--user=root:right'];
  const folder = new Folder();
  const etcd = { ...server.newPrefix(), user: 'root', passwordFile: './password' };
  folder.write('conf/app.json', { storage: { etcd } });
  const run = (line: string) => folder.run(`${line} --config conf/app.json`);
  const call = (line: string) => folder.call(`${line} --config conf/app.json`);
  const failure = (code: number, text: string) => ({ code, stderr: expect.stringContaining(text) });
  {
    await using cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
    await (await Kv.open(cluster, patient)).put('greeting', 'hello', patient);
    await cluster.backup(join(folder.path, 'in'));
  }

  folder.write('conf/password', 'mistaken\n');
  expect(await call('status')).toMatchObject(failure(1, 'ERR_NOT_ALLOWED'));
  folder.write('conf/password', 'right\n');
  expect(await call('status')).toMatchObject(failure(1, 'ERR_NOT_FOUND'));
  expect(await call('transfer a')).toMatchObject(failure(2, 'storage.etcd'));
  expect(await call('swap raft')).toMatchObject(failure(2, 'no algorithm to swap'));
  expect(await run('restore in')).toMatchObject({ code: 0, stdout: expect.stringContaining(etcd.prefix) });

  const serving = folder.start('serve conf/app.json');
  await serving.logged(/^ready/);
  const status = await run('status --json');
  expect([status.code, JSON.parse(status.stdout)]).toMatchObject([0, { state: 'open', instances: [{}] }]);
  expect(await serving.end('SIGTERM')).toMatchObject({ code: 0 });

  expect(await run('backup out --close')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('2 groups'),
  });
  expect(await call('status')).toMatchObject({ code: 1, stdout: expect.stringMatching(/State +closed/) });
  expect(await run('inspect')).toMatchObject({ code: 0, stdout: expect.stringContaining('No damage found') });
  await server.ctl('del', '--prefix', `${etcd.prefix}/@/0/chunks/`);
  expect(await call('inspect')).toMatchObject({ code: 1, stdout: expect.stringContaining('is damaged') });

  const directory = join(folder.path, 'data');
  await Cluster.restore(join(folder.path, 'out'), { directory });
  await using cluster = await Cluster.start({ storage: { directory } });
  expect(await (await Kv.open(cluster, patient)).get('greeting', patient)).toMatchObject({ value: 'hello' });
  expect(folder.output).not.toContain('mistaken');
});
