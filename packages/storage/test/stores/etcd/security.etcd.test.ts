/** TLS, client certificates and passwords, on a real etcd that demands them. */
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { CodedError } from '@quorate/core';
import { EtcdClient } from '@quorate/storage/stores/etcd/etcd-client';
import { openEtcdStore } from '@quorate/storage/stores/etcd/etcd-store';
import { PublishedMetrics } from '@quorate/storage/stores/etcd/published-metrics';
import type { Store } from '@quorate/storage/stores/store';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { eventually } from '../../../../core/test/eventually.ts';
import type { EtcdOptions } from '../../../src/stores/etcd-options.ts';
import { authorityIn } from './certificates.ts';
import { RealEtcd } from './real-etcd.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-certificates-'));
const issue = authorityIn(folder);
const [member, root, shop, anonymous] = [issue('member'), issue('root'), issue('shop'), issue('anonymous')];
const stranger = authorityIn(folder)('shop');
const tokenSeconds = 3;

let etcd: RealEtcd;
beforeAll(async () => {
  etcd = await RealEtcd.start(
    `--cert-file=${member.cert}`,
    `--key-file=${member.key}`,
    `--trusted-ca-file=${member.ca}`,
    '--client-cert-auth',
    '--bcrypt-cost=4',
    `--auth-token=jwt,priv-key=${member.key},sign-method=ES256,ttl=${tokenSeconds}s`,
  );
  etcd.operatorFlags = [`--cacert=${root.ca}`, `--cert=${root.cert}`, `--key=${root.key}`];
  for (const line of [
    'user add root:unused',
    'user grant-role root root',
    'role add shop',
    'role grant-permission shop --prefix readwrite /shop/',
    'user add shop:right',
    'user grant-role shop shop',
  ])
    await etcd.ctl(...line.split(' '));
});
afterAll(async () => {
  await etcd?.stop();
  rmSync(folder, { recursive: true });
});

async function open(options: Partial<EtcdOptions>): Promise<Store> {
  const store = await openEtcdStore({ endpoints: etcd.endpoints, prefix: '/shop', ...options });
  onTestFinished(() => store.close());
  return store;
}

const write = (store: Store, key = '/shop/key') =>
  store.transact([], [{ put: key, value: Uint8Array.of(1) }]);
const login = { tls: anonymous, user: 'shop', password: 'right' };

function denied(reason: RegExp) {
  const details = { endpoint: expect.stringMatching(/^https:/) };
  return { code: 'ERR_NOT_ALLOWED', message: expect.stringMatching(reason), details };
}

async function listenOnLoopback(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

// The later tests rely on this one to turn authentication on.
test('a client with a password works before and after authentication is turned on', async () => {
  const store = await open(login);
  await write(store, '/other/key');
  await etcd.ctl('auth', 'enable');
  await eventually(() => write(store));
  await expect(write(store, '/other/key')).rejects.toMatchObject(denied(/permission denied/));
});

test('the name in a client certificate is the user, and an IP address causes no warning', async () => {
  const warnings: Error[] = [];
  const note = (warning: Error): void => void warnings.push(warning);
  process.on('warning', note);
  onTestFinished(() => void process.off('warning', note));
  await write(await open({ tls: shop }));
  await expect(write(await open({ tls: anonymous }))).rejects.toMatchObject(denied(/permission denied/));
  expect(warnings).toEqual([]);
});

test('a root that was appended without a line break is trusted, and a damaged one is named', async () => {
  const ca = join(folder, 'joined.pem');
  const roots = readFileSync(stranger.ca, 'utf8').trim() + readFileSync(shop.ca, 'utf8');
  const options = { endpoints: etcd.endpoints, prefix: '/shop', tls: { ...shop, ca } };
  writeFileSync(ca, roots);
  await write(await open(options));
  writeFileSync(ca, roots.slice(0, -100));
  await expect(open(options)).rejects.toThrow(/tls\.ca .* has an incomplete or damaged certificate/);
});

test('an expired token is replaced without an error, and the write takes effect once', async () => {
  const store = await open(login);
  await write(store, '/shop/counted');
  await setTimeout((tokenSeconds + 1.1) * 1_000);
  await write(store, '/shop/counted');
  const { found } = await store.transact([], [{ get: '/shop/counted' }]);
  expect(found.get('/shop/counted')?.version).toBe(2);
});

test('a wrong password is named, and a corrected passwordFile is read', async () => {
  const passwordFile = join(folder, 'password');
  await expect(open({ tls: anonymous, user: 'shop', passwordFile })).rejects.toMatchObject({
    code: 'ERR_OPTION_INVALID',
    message: expect.stringContaining('cannot read passwordFile: ENOENT'),
  });
  writeFileSync(passwordFile, 'wrong\n');
  const store = await open({ tls: anonymous, user: 'shop', passwordFile });
  await expect(write(store)).rejects.toMatchObject(denied(/invalid user ID or password/));
  writeFileSync(passwordFile, 'right\n');
  await write(store);
});

/** One member with a bad certificate is no reason to give up, so it takes a failure with each. */
async function expectHandshakesToFail(store: Store, reason: RegExp): Promise<void> {
  await expect(write(store)).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
  await eventually(() => expect(write(store)).rejects.toMatchObject(denied(reason)));
}

test('a member whose authority is unknown, or whose name differs, is not trusted', async () => {
  await expectHandshakesToFail(await open({ tls: { ...shop, ca: stranger.ca } }), /verify|self.signed/);
  const endpoints = etcd.endpoints.map((url) => url.replace('127.0.0.1', 'localhost'));
  await expectHandshakesToFail(await open({ endpoints, tls: shop }), /does not match/);
});

test('a missing client certificate is named', async () => {
  await expectHandshakesToFail(await open({ tls: { ca: shop.ca } }), /certificate/);
});

test('an endpoint with the wrong scheme is named, and a proxy without members is only an outage', async () => {
  const endpoints = etcd.endpoints.slice(0, 1).map((url) => url.replace('https', 'http'));
  const failureAt = async (endpoints: string[]) =>
    write(await open({ endpoints })).catch((error: unknown) => error);
  const refusal = (text: string) => ({ code: 'ERR_NOT_ALLOWED', message: expect.stringContaining(text) });
  await eventually(async () => expect(await failureAt(endpoints)).toMatchObject(refusal('requires TLS')));

  // Like etcd without TLS, it closes a connection that begins with a handshake.
  const plain = createHttpServer((_, response) => response.end()).on('clientError', (_, socket) =>
    socket.destroy(),
  );
  const proxy = createServer((socket) => socket.destroy());
  const [plainPort, proxyPort] = await Promise.all([plain, proxy].map(listenOnLoopback));
  await eventually(async () =>
    expect(await failureAt([`https://127.0.0.1:${plainPort}`])).toMatchObject(refusal('does not use TLS')),
  );
  for (const scheme of ['http', 'https'])
    expect(await failureAt([`${scheme}://127.0.0.1:${proxyPort}`])).toMatchObject({ code: 'ERR_NO_QUORUM' });
});

test('a certificate that etcd rejects is named, and a renewed one is used without a restart', async () => {
  const tls = { ca: shop.ca, cert: join(folder, 'app.pem'), key: join(folder, 'app.key') };
  copyFileSync(stranger.cert, tls.cert);
  await expect(open({ tls })).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
  copyFileSync(stranger.key, tls.key);
  const store = await open({ tls });
  await expectHandshakesToFail(store, /certificate|unknown ca/);
  copyFileSync(shop.cert, tls.cert);
  await expect(write(store)).rejects.toMatchObject(denied(/cannot use the TLS files/));
  copyFileSync(shop.key, tls.key);
  await write(store);
});

test('the quota is known without the option, also over TLS', async () => {
  const store = await open({ tls: shop });
  expect(await store.space?.('/shop/key', 1)).toMatchObject({ isQuotaKnown: true, quotaBytes: 2 ** 31 });
});

test('the sizes come from the metrics if the status is denied, as etcd 3.6.0 to 3.6.11 do', async () => {
  const store = await open({ tls: shop });
  const { revision } = await write(store);
  const { call } = EtcdClient.prototype;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(EtcdClient.prototype, 'call').mockImplementation(function (this: EtcdClient, ...given) {
    if (given[0] !== 'Maintenance/Status') return call.apply(this, given);
    return Promise.reject(new CodedError('ERR_NOT_ALLOWED', 'permission denied'));
  });
  const space = await store.space?.('/shop/key', 1);
  expect(space).toMatchObject({ quotaBytes: 2 ** 31, revision });
  expect(space?.usedBytes).toSatisfy((bytes: number) => bytes > 4_096 && bytes <= (space?.sizeBytes ?? 0));
  vi.spyOn(PublishedMetrics.prototype, 'sizesAt').mockResolvedValue(undefined);
  await expect(store.space?.('/shop/key', 1)).rejects.toMatchObject({ details: { hidesSize: true } });
});
