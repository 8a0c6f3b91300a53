/** The check that replaces a version range in the manifest. */
import { expect, test, vi } from 'vitest';
import { loadEtcdChannels } from '../../src/stores/etcd/etcd-channel.ts';
import { requireSupportedPeer } from '../../src/stores/peer-versions.ts';
import { loadDriver } from '../../src/stores/postgres/pg-driver.ts';

const readManifest = vi.hoisted(() => vi.fn<() => { version: string }>());
vi.mock('node:module', () => ({ createRequire: () => readManifest }));
vi.mock('pg', () => ({ default: {} }));

test.each([
  ['protobufjs', '7.5.0'],
  ['protobufjs', '7.10.1'],
  ['protobufjs', '8.0.0'],
  ['pg', '8.9.0'],
] as const)('%s %s is accepted', (name, version) => {
  readManifest.mockReturnValue({ version });
  expect(() => requireSupportedPeer(name)).not.toThrow();
});

test.each(['1.9.15', '1.13.4', '0.15.0'])(
  'grpc-js %s is rejected with the version that is needed',
  async (version) => {
    readManifest.mockReturnValue({ version });
    await expect(loadEtcdChannels()).rejects.toThrow(`1.14 or later, and ${version} is installed`);
  },
);

test('pg 8.8 is rejected with the version that is needed', async () => {
  readManifest.mockReturnValue({ version: '8.8.0' });
  await expect(loadDriver()).rejects.toMatchObject({
    code: 'ERR_MODULE_INVALID',
    message: 'storage on PostgreSQL needs pg 8.9 or later, and 8.8.0 is installed: npm install pg@latest',
  });
});

test('a version of pg that does not export its manifest is accepted', async () => {
  readManifest.mockImplementation(() => {
    throw new Error('Package subpath \'./package.json\' is not defined by "exports"');
  });
  await expect(loadDriver()).resolves.toBeTypeOf('function');
});
