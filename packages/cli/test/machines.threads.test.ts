// @module-tag slow
/** The commands with members that have addresses, in the steps of docs/deploy/machines.md. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { clientSecretOf, newSecret } from '@quorate/core/internal';
import { Jobs, Kv } from '@quorate/services';
import { expect, onTestFinished, test, vi } from 'vitest';
import { release } from '../../core/src/release.ts';
import { Folder, freeAddresses, get, patient } from './command.ts';

const slowly = { timeoutMs: 60_000 };
const unwrapped = (text: string): string => text.replaceAll(/\s+/g, ' ');
const moduleOf = (name: string): string => new URL(`../../${name}/dist/index.js`, import.meta.url).href;

test('two members are founded and operated, and lose their quorum', async () => {
  const folder = new Folder();
  const [a = '', b = '', http = ''] = await freeAddresses(3);
  const nodes = { a, b };
  const secret = newSecret();
  const common = { nodes, storage: { directory: './data' } };
  folder.write('secret', `${secret}\n`);
  folder.write('a/quorate.json', { ...common, secretFile: '../secret', http });
  // A member accepts every secret of its file, and connects with the first.
  folder.write('b/secret', `${secret}\r\n${newSecret()}\r\n`);
  folder.write('b/quorate.json', { ...common, secretFile: './secret' });
  folder.write('quorate.json', { nodes, secretFile: './secret' });
  const startA = () => folder.start('serve a/quorate.json --here a');

  const [first, second] = [startA(), folder.start('serve b/quorate.json', { QUORATE_HERE: 'b' })];
  await Promise.all([first.logged(/^ready/), second.logged(/^ready/)]);
  const client = { QUORATE_SECRET: clientSecretOf(secret) };
  await vi.waitFor(
    async () => {
      const { code, stdout } = await folder.call('status', client);
      expect(stdout).toMatch(/^Health +ok\nLeader +[ab]\nEpoch +\d+: raft on a, b\n/);
      expect(stdout.match(new RegExp(`^(?!Rollback).* ${release}$`, 'gm'))).toHaveLength(2);
      expect(code).toBe(0);
    },
    { ...patient, interval: 500 },
  );
  expect(await folder.call('transfer b --timeout 60000')).toMatchObject({
    code: 0,
    stdout: 'b is the leader.\n',
  });

  const cluster = await Cluster.connect({ nodes, secret: client.QUORATE_SECRET, ...slowly });
  onTestFinished(() => cluster.stop());
  await (await Kv.open(cluster, slowly)).put('kept', 1, slowly);
  await cluster.stop();
  expect(await folder.call('backup friday --timeout 60000')).toMatchObject({ code: 0, stderr: '' });
  expect(JSON.parse((await folder.call('restore friday restored --json')).stdout)).toMatchObject({
    backup: { members: ['a', 'b'], missingNodes: [] },
  });
  // A client cannot give the members the state machine of a database.
  expect(await folder.run('sql shop reindex --timeout 60000')).toMatchObject({
    code: 0,
    stderr: 'The database shop is new or empty.\n',
  });

  await second.end('SIGKILL');
  const down = await folder.call('status --json');
  expect(down.code).toBe(1);
  expect(JSON.parse(down.stdout)).toMatchObject({
    health: { status: 'unavailable' },
    nodes: { b: { role: 'unreachable', address: b } },
  });
  for (const line of ['status', 'members a --force']) {
    const { stdout, stderr } = await folder.call(line);
    expect(unwrapped(stdout + stderr)).toMatch(/Start b with their data.*quorate recover/);
  }
  expect([(await get(http, '/live'))[0], (await get(http, '/ready'))[0]]).toEqual([200, 503]);
  expect(await first.end('SIGTERM')).toMatchObject({ code: 0, stderr: '' });

  const again = startA();
  await again.logged(/^waiting .*node b is unreachable at /);
  expect(await again.end('SIGTERM')).toMatchObject({ code: 0, stderr: '' });
  expect(folder.output).not.toContain(secret);
  expect(folder.output).not.toContain(client.QUORATE_SECRET);

  await using restored = await Cluster.start({ storage: { directory: join(folder.path, 'restored') } });
  expect(await (await Kv.open(restored, slowly)).get('kept', slowly)).toMatchObject({ value: 1 });
}, 600_000);

test('members are shown, rebalanced, exchanged and replaced', async () => {
  const folder = new Folder();
  const [a = '', b = '', c = ''] = await freeAddresses(3);
  const env = { QUORATE_SECRET: newSecret() };
  const serve = (here: string, nodes: object) => {
    folder.write(`${here}.json`, { nodes, here, storage: { directory: here } });
    return folder.start(`serve ${here}.json`, env);
  };
  folder.write('quorate.json', { nodes: { a, b, c } });
  const first = serve('a', { a });
  await first.logged(/^ready/);
  expect(await folder.call('members', env)).toMatchObject({ code: 0, stdout: 'Members    a\n' });
  const early = await folder.call('members b,c', env);
  expect([early.code, unwrapped(early.stderr)]).toEqual([1, expect.stringContaining('Nothing was changed')]);
  expect((await folder.call('members b,b', env)).code).toBe(2);
  expect((await folder.call('replace b', env)).code).toBe(2);

  await Promise.all(['b', 'c'].map((here) => serve(here, { a, b, c }).logged(/is not a member/)));
  expect(JSON.parse((await folder.call('rebalance --json', env)).stdout)).toEqual({
    moved: 0,
    replicas: { a: 0 },
  });
  await using client = await Cluster.connect({ nodes: { a }, secret: env.QUORATE_SECRET, ...slowly });
  await Kv.open(client, { shards: 2, replicas: 1, ...slowly });
  expect(await folder.call('members a,b', env)).toMatchObject({ code: 0 });
  expect(await folder.run('rebalance', env)).toMatchObject({
    code: 0,
    stdout: 'Moved      1 shard\nReplicas   1 on a, 1 on b\n',
  });
  expect(await folder.call('members b,c', env)).toEqual({
    code: 0,
    stdout: 'Members    b, c\nRemoved    a: can be stopped now\n',
    stderr: expect.stringMatching(/^Catching up in the default group: \d+ of \d+$/m),
  });
  await first.end('SIGKILL');
  expect(await folder.call('replace b', env)).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^b has its vote already/),
  });
}, 600_000);

test('a member keeps waiting after startTimeoutMs, and a second one at its HTTP address fails', async () => {
  const folder = new Folder();
  const [a, b, http = ''] = await freeAddresses(3);
  folder.write('quorate.json', {
    nodes: { a, b },
    storage: { directory: 'data' },
    http,
    startTimeoutMs: 1_000,
  });
  const env = { QUORATE_SECRET: newSecret(), QUORATE_HERE: 'a' };
  const member = folder.start('serve quorate.json', env);
  await member.logged(/^waiting waiting: b at /);
  expect(await get(http, '/live')).toEqual([200, 'live\n']);
  expect(await get(http, '/ready')).toEqual([503, expect.stringContaining(`b at ${b}`)]);
  expect(await get(http, '/health')).toEqual([503, expect.stringContaining('"unavailable"')]);
  const twin = await folder.run('serve quorate.json', env);
  expect([twin.code, unwrapped(twin.stderr)]).toEqual([
    1,
    expect.stringMatching(/ERR_LISTEN_FAILED.*http.*EADDRINUSE/),
  ]);
  expect(await member.end('SIGINT')).toMatchObject({ code: 0, stderr: '' });
  // A lock that is left behind would stop the member in its next container.
  expect(readdirSync(join(folder.path, 'data')).filter((name) => name.startsWith('lock'))).toEqual([]);
});

test('the signal of a start ends the wait for the founding', async () => {
  const { path: directory } = new Folder();
  const [a = '', b = ''] = await freeAddresses(2);
  const options = { nodes: { a, b }, here: 'a', secret: newSecret(), storage: { directory } };
  await expect(Cluster.start({ ...options, signal: AbortSignal.timeout(300) })).rejects.toMatchObject({
    code: 'ERR_ABORTED',
  });
});

test('a member runs the actors and the tasks that its file names', async () => {
  const folder = new Folder();
  const [a = ''] = await freeAddresses(1);
  const secret = newSecret();
  const actor = `import { defineServiceActor } from '${moduleOf('cluster')}';
    export default defineServiceActor(() => ({ receive: (message) => message.toUpperCase() }));`;
  folder.write('shout.mjs', actor);
  folder.write(
    'app/square.mjs',
    `import { defineTask } from '${moduleOf('services')}'; export default defineTask((n) => n * n);`,
  );
  const services = {
    actors: { shout: './shout.mjs' },
    files: { lostAfterMs: 5_000 },
    jobs: { root: './app', concurrency: 1 },
  };
  folder.write('quorate.json', {
    nodes: { a },
    here: 'a',
    secret,
    storage: { directory: 'data' },
    ...services,
  });
  await folder.start('serve quorate.json').logged(/^ready/);

  const urlOf = (path: string): URL => new URL(`file://${join(folder.path, path)}`);
  await using cluster = await Cluster.connect({ nodes: [a], secret: clientSecretOf(secret), ...slowly });
  const actors = await cluster.spawn<string, string>('shout', urlOf('shout.mjs'), slowly);
  expect(await actors.at('a').ask('hello', slowly)).toBe('HELLO');
  await using jobs = await Jobs.open(cluster, slowly);
  // The caller names the task relative to its own root, which here is the checkout.
  expect(await jobs.run(new URL('../../../square.mjs', import.meta.url), 7, slowly)).toBe(49);
});

test('secrets, help, and the exit code of wrong usage', async () => {
  const folder = new Folder();
  const { stdout: secret } = await folder.run('secret');
  expect(secret).toMatch(/^quorate-secret-[\w-]{43}\n$/);
  folder.write('secret', `\ufeff${secret.trim()}\r\n`);
  expect((await folder.call('secret --client secret')).stdout).toBe(`${clientSecretOf(secret.trim())}\n`);

  const helps = [
    await folder.run('--help'),
    await folder.call('serve --help'),
    await folder.call('status --help'),
  ];
  expect(helps.map(({ code }) => code)).toEqual([0, 0, 0]);
  expect(helps[0]?.stdout).toMatch(
    /actor framework.*^Commands:\n( [^\n]*\n)* Change a running cluster:\n {2}swap /ms,
  );
  expect(await folder.call('status')).toMatchObject({
    code: 2,
    stderr: 'quorate: quorate.json: cannot read the file: it does not exist\n',
  });
  expect(await folder.call('status --timeout 5s')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('milliseconds'),
  });
  expect(folder.output.split('\n').filter((line) => line.length > 80)).toEqual([]);
});

test('restore and recover take the protocols from the file, and a script confirms with --yes', async () => {
  const folder = new Folder();
  const raft = new URL('../../consensus/dist/protocols/raft/raft.js', import.meta.url);
  folder.write('mine.mjs', `export { raft as default } from '${raft}';`);
  folder.write('quorate.json', { protocols: { mine: './mine.mjs' } });
  const protocols = { mine: pathToFileURL(join(folder.path, 'mine.mjs')) };
  await using cluster = await Cluster.start({ nodes: 2, storage: 'memory', algorithm: 'mine', protocols });
  await cluster.backup(join(folder.path, 'friday'), slowly);
  expect(await folder.run('restore friday data --config quorate.json')).toMatchObject({ code: 0 });
  const { stdout } = await folder.run('recover data out --from b --yes --json --count-from 4000000000000000');
  expect(JSON.parse(stdout)).toMatchObject({ member: 'b', formerMembers: ['a'], countFrom: 4e15 });
});
