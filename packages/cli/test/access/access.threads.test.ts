// @module-tag slow
/** Named clients of three member processes, under `quorate serve` and embedded in an app. */
import { cpSync, renameSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, type ConnectOptions } from '@quorate/cluster';
import { clientSecretOf, namedSecretOf, newKeyId, newSecret } from '@quorate/core/internal';
import { DurableActors, Kv, Locks } from '@quorate/services';
import { Database } from '@quorate/sql';
import { expect, onTestFinished, test, vi } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { Authority, writePems } from '../../../core/test/socket/authority.ts';
import { Folder, freeAddresses, patient } from '../command.ts';

const slowly = { timeoutMs: 60_000 };
const denied = (message: string) => ({ code: 'ERR_NOT_ALLOWED', message: expect.stringContaining(message) });
const load = async (name: string) =>
  (await import(new URL(`./app/${name}.mjs`, import.meta.url).href)).default;

/** Publishes the file as Kubernetes does for a ConfigMap: it swaps a symbolic link further up the path. */
function publish(folder: Folder, version: string, clients: readonly object[]): void {
  folder.write(`config/${version}/clients.json`, clients);
  symlinkSync(version, join(folder.path, 'config/..next'));
  renameSync(join(folder.path, 'config/..next'), join(folder.path, 'config/..data'));
}

async function connect(options: ConnectOptions): Promise<Cluster> {
  const cluster = await Cluster.connect({ ...options, ...slowly });
  onTestFinished(() => cluster.stop());
  return cluster.on('warning', () => undefined);
}

test.each(oneInCi(['serve', 'embedded']))(
  '%s: each client has only its rights, until it is revoked',
  { timeout: 600_000 },
  async (way) => {
    const folder = new Folder();
    const [a = '', b = '', c = ''] = await freeAddresses(3);
    const nodes = { a, b, c };
    const secret = newSecret();
    const keys = { report: newKeyId(), web: newKeyId(), billing: newKeyId(), leaked: newKeyId() };
    const clients = [
      { name: 'report', credentials: [keys.report], read: ['shop'] },
      { name: 'web', credentials: [keys.web], write: ['cart'] },
      { name: 'billing', credentials: [keys.billing], write: ['shop', 'wages', '@services'] },
      { name: 'leaked', credentials: [keys.leaked], write: ['@services'] },
    ];
    publish(folder, 'first', clients);
    symlinkSync('..data/clients.json', join(folder.path, 'config/clients.json'));
    folder.write('secret', secret);
    // The app is outside the root of `serve` itself.
    cpSync(join(import.meta.dirname, 'app'), join(folder.path, 'app'), { recursive: true });
    symlinkSync(join(import.meta.dirname, '../../../../node_modules'), join(folder.path, 'node_modules'));
    const config = {
      ...{
        nodes,
        secretFile: 'secret',
        clientsFile: 'config/clients.json',
        jobs: { root: 'app', concurrency: 1 },
      },
      stateMachines: { cart: 'app/cart.mjs', payment: 'app/payment.mjs' },
    };
    folder.write('quorate.json', config);
    const members = Object.keys(nodes).map((here) => {
      if (way === 'embedded') return folder.start(here, {}, join(import.meta.dirname, 'member.mjs'));
      folder.write(`${here}.json`, { ...config, here, storage: { directory: here } });
      return folder.start(`serve ${here}.json`);
    });
    await Promise.all(members.map((member) => member.logged(/^ready/)));
    const named = (name: keyof typeof keys) => connect({ nodes, secret: namedSecretOf(secret, keys[name]) });
    const [report, web, billing, leaked] = await Promise.all([
      named('report'),
      named('web'),
      named('billing'),
      named('leaked'),
    ]);
    for (const unlisted of [clientSecretOf(secret), namedSecretOf(secret, newKeyId())])
      await expect(connect({ nodes, secret: unlisted })).rejects.toMatchObject(denied('does not list'));

    // A reader of one database.
    const shop = await Database.open(billing, 'shop', slowly);
    await shop.run('create table prices as select 1 price', [], slowly);
    await (await Database.open(billing, 'wages', slowly)).run('create table wages (wage)', [], slowly);
    const reading = await Database.open(report, 'shop', slowly);
    const mayNotWrite = denied('the client report may not write shop');
    await expect(reading.run('delete from prices', [], slowly)).rejects.toMatchObject(mayNotWrite);
    await expect(reading.query('delete from prices returning price', [], slowly)).rejects.toThrow();
    await expect(reading.transaction((own) => own.query('select 1'), slowly)).rejects.toMatchObject(
      mayNotWrite,
    );
    const takeTurn = { op: 'join', ticket: 'mine', isShared: false };
    await expect(
      (await report.openGroup('shop', { stateMachine: 'quorate-sql' })).propose(takeTurn, slowly),
    ).rejects.toMatchObject(mayNotWrite);
    await shop.transaction((own) => own.run('update prices set price = price + 1'), slowly);
    expect(await reading.query('select * from prices', [], slowly)).toEqual([{ price: 2 }]);
    const wages = await Database.open(report, 'wages', slowly);
    await expect(wages.query('select * from wages', [], slowly)).rejects.toMatchObject(
      denied('may not read wages'),
    );
    await expect(Kv.open(report, slowly)).rejects.toMatchObject(denied('may not read @services'));
    await vi.waitFor(() => expect(folder.output).toContain('the client report may not write shop'), patient);

    // A caller of one kind of actors.
    const carts = await DurableActors.open<
      { replies: string[] },
      { checkOut(actor: never, amount: number): void }
    >(web, 'cart', await load('cart'), slowly);
    await carts.at('ada', slowly).checkOut(5);
    await vi.waitFor(
      async () => expect((await carts.get('ada'))?.replies.sort()).toEqual(['charged 5', 'receipt for 5']),
      patient,
    );
    const payments = await DurableActors.open<unknown, { charge(actor: never, amount: number): string }>(
      web,
      'payment',
      await load('payment'),
      slowly,
    );
    await expect(payments.at('ada', slowly).charge(1)).rejects.toMatchObject(
      denied('the client web may not write payment'),
    );
    const delivery = [3, 'payment', 'origin', []];
    const group = await web.openGroup('cart', { stateMachine: 'cart', version: 2 ** 30 });
    await expect(group.propose(delivery, slowly)).rejects.toMatchObject(denied('only call its actors'));

    // A revocation.
    const [kv, leakedKv] = [await Kv.open(billing, slowly), await Kv.open(leaked, slowly)];
    const held = await (await Locks.open(leaked, { ttlMs: 5_000, ...slowly })).acquire('printer', slowly);
    const watchEnd = leakedKv
      .watch('')
      [Symbol.asyncIterator]()
      .next()
      .catch((error: unknown) => error);
    const changes = kv.watch('after')[Symbol.asyncIterator]();
    const lostLinks: string[] = [];
    for (const [name, client] of Object.entries({ report, web, billing, leaked }))
      client.on('node-unreachable', () => lostLinks.push(name));
    expect((await folder.call('status')).stdout).toContain(
      'Clients    billing (1), leaked (1), report (1), web (1)\n',
    );
    publish(folder, 'second', clients.slice(0, -1));
    expect(await watchEnd).toMatchObject(denied('revoked'));
    await expect(leakedKv.put('after', 1, slowly)).rejects.toMatchObject(denied('revoked'));
    const next = await (await Locks.open(billing, slowly)).acquire('printer', slowly);
    expect([next.token > held.token, held.signal.aborted]).toEqual([true, true]);
    await kv.put('after', 2, slowly);
    expect((await changes.next()).value).toMatchObject({ key: 'after', value: 2 });
    expect(lostLinks).toEqual(['leaked', 'leaked', 'leaked']);
    const status = JSON.parse((await folder.call('status --json')).stdout);
    expect(status.clients).toEqual({ billing: 1, report: 1, web: 1 });
    expect(status.health.warnings).toBeUndefined();
  },
);

test('keys from the command, both generations of a rotation, and the names in certificates admit a client', async () => {
  const folder = new Folder();
  const [a = ''] = await freeAddresses(1);
  const secrets = [newSecret(), newSecret()];
  folder.write('secret', secrets.join('\n'));
  const key = (await folder.run('secret --key-id')).stdout.trim();
  const printed = (await folder.call(`secret --client secret --key ${key}`)).stdout.trim();
  folder.write('client-secret', printed);
  for (const flags of [`--key ${key}`, `--client client-secret --key ${key}`, '--client secret --key web'])
    expect(await folder.call(`secret ${flags}`)).toMatchObject({ code: 2, stdout: '' });
  const authority = new Authority('ours');
  const clients = [
    { name: 'report', credentials: [key] },
    { name: 'web', credentials: ['CN=web'] },
    { name: 'mailer', credentials: ['DNS:mailer.example'] },
  ];
  folder.write('clients.json', clients);
  const tls = writePems(join(folder.path, 'member'), authority.issue('a'));
  await using member = await Cluster.start({
    ...{ nodes: { a }, here: 'a', secret: secrets, tls, clientsFile: join(folder.path, 'clients.json') },
    storage: { directory: join(folder.path, 'data') },
  });
  member.on('warning', () => undefined);
  const withCertificate = (name: string, host: string) => {
    const pems = authority.issue(name, { usages: ['clientAuth'], hosts: [host] });
    return connect({
      nodes: { a },
      tls: writePems(join(folder.path, `${name.length}-${host.length}`), pems),
    });
  };
  for (const secret of [printed, namedSecretOf(secrets[1] ?? '', key)])
    await connect({ nodes: { a }, secret });
  const web = await withCertificate('web', 'web.example');
  await withCertificate('other', 'mailer.example');
  for (const [name = '', host = ''] of [
    ['web', 'mailer.example'],
    ['x\nCN=web', 'x, DNS:mailer.example'],
  ])
    await expect(withCertificate(name, host)).rejects.toMatchObject(
      denied('does not list exactly one client'),
    );
  expect((await member.metrics(slowly)).nodes['a']?.connectedClients).toEqual({
    report: 2,
    web: 1,
    mailer: 1,
  });
  folder.write('clients.json', clients.slice(0, 1));
  await vi.waitFor(() => expect(web.members()).rejects.toMatchObject(denied('revoked')), patient);
});
