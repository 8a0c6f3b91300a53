/** The checks of `storage.etcd`. */
import { resolve } from 'node:path';
import { expect, expectTypeOf, test } from 'vitest';
import type { EtcdRestoreOptions } from '../../../../cluster/src/maintenance/backup/options.ts';
import { checkEtcdOptions } from '../../../src/stores/etcd-options.ts';

const plain = { endpoints: ['http://127.0.0.1:2379'], prefix: '/shop' };
const secure = { ...plain, endpoints: ['https://127.0.0.1:2379'] };

test('the result has absolute paths and each endpoint once', () => {
  const endpoints = ['https://[::1]:2379/', 'https://[::1]:2379', 'https://localhost'];
  const tls = { ca: 'ca.pem', cert: 'app.pem', key: 'app.key' };
  expect(
    checkEtcdOptions({ endpoints, prefix: 'a/b_c.d-1', tls, user: 'shop', passwordFile: 'word' }),
  ).toEqual({
    endpoints: ['https://[::1]:2379', 'https://localhost'],
    prefix: 'a/b_c.d-1',
    tls: { ca: resolve('ca.pem'), cert: resolve('app.pem'), key: resolve('app.key') },
    user: 'shop',
    passwordFile: resolve('word'),
  });
});

test.each([
  ['', 'http://root:secret@127.0.0.1'],
  ['.hosts', { ...plain, hosts: [] }],
  ['.endpoints', { prefix: '/shop' }],
  ['.endpoints', { ...plain, endpoints: [] }],
  ['.endpoints', { ...plain, endpoints: 'http://127.0.0.1:2379' }],
  ['.endpoints', { ...plain, endpoints: ['localhost:2379'] }],
  ['.endpoints', { ...plain, endpoints: ['http://127.0.0.1:2379/v3'] }],
  ['.endpoints', { ...plain, endpoints: ['http://root:secret@127.0.0.1:2379'] }],
  ['.endpoints', { ...plain, endpoints: [...plain.endpoints, ...secure.endpoints] }],
  ['.endpoints', { ...plain, tls: { ca: 'ca.pem' } }],
  ['.prefix', { endpoints: plain.endpoints }],
  ['.prefix', { ...plain, prefix: '' }],
  ['.prefix', { ...plain, prefix: '/shop/' }],
  ['.prefix', { ...plain, prefix: '/shop/@/0' }],
  ['.tls', { ...secure, tls: true }],
  ['.tls.pfx', { ...secure, tls: { pfx: 'app.pfx' } }],
  ['.tls.key', { ...secure, tls: { cert: 'app.pem' } }],
  ['.tls.key', { ...secure, tls: { cert: 'app.pem', key: '-----BEGIN PRIVATE KEY-----\nsecret' } }],
  ['.tls.ca', { ...secure, tls: { ca: Buffer.from('secret') } }],
  ['.user', { ...plain, password: 'secret' }],
  ['.user', { ...plain, user: { name: 'shop', password: 'secret' } }],
  ['.user', { ...plain, user: ['shop', 'secret'] }],
  ['.endpoints', { ...plain, endpoints: [{ url: plain.endpoints[0], password: 'a"secret' }] }],
  ['.endpoints', { ...plain, endpoints: ['root:secret@127.0.0.1:2379'] }],
  ['.scratchDirectory', { ...plain, scratchDirectory: true }],
  ['.quotaBytes', { ...plain, quotaBytes: 0 }],
  ['.upgradeDelayMs', { ...plain, upgradeDelayMs: '5m' }],
  ['.password', { ...plain, user: 'shop' }],
  ['.password', { ...plain, user: 'shop', password: ['secret'] }],
  ['.password', { ...plain, user: 'shop', password: 'secret', passwordFile: 'word' }],
])('storage.etcd%s is named in the error, and no secret is: %j', (path, options) => {
  expect(() => checkEtcdOptions(options)).toThrow(
    expect.objectContaining({
      code: 'ERR_OPTION_INVALID',
      message: expect.not.stringContaining('secret'),
      details: expect.objectContaining({ option: `storage.etcd${path}` }),
    }),
  );
});

test('the type of the options of a restore has exactly those that the call accepts', () => {
  expectTypeOf<keyof EtcdRestoreOptions>().toEqualTypeOf<'etcd' | 'countFrom' | 'signal' | 'onProgress'>();
});
