/** The options under `storage.postgres`. */
import { expect, test } from 'vitest';
import { checkPostgresOptions, endpointOf } from '../../../src/stores/postgres-options.ts';
import { checkStoreOptions } from '../../../src/stores/store-options.ts';

const url = 'postgres://shop:hunter2@db.example/shop';

test('a string is the URL, and the checked options pass the check again', () => {
  const checked = checkPostgresOptions(url);
  expect(checked).toEqual({ url, schema: 'quorate', prefix: '/app' });
  expect(checkPostgresOptions(checked)).toEqual(checked);
});

test.each([
  [url, 'db.example/shop'],
  ['postgresql://shop:hunter2@[::1]:6432/shop?sslmode=require&password=hunter2', '[::1]:6432/shop'],
  ['postgres://shop:hunter2@/shop?host=/run/db', '/run/db/shop'],
  ['postgres://shop@db:hunter2@db.example/shop', 'db.example/shop'],
])('messages name %s without its credentials', (given, endpoint) => {
  expect(endpointOf(given)).toBe(endpoint);
});

test.each([
  [undefined, ''],
  ['', ''],
  [null, ''],
  [new URL(url), ''],
  ['postgres:///shop', ''],
  ['postgres://shop:hunter2@/shop', ''],
  ['host=db password=hunter2', ''],
  ['mysql://shop:hunter2@db.example/shop', ''],
  ['postgres://shop:1/hunter2@db.example/shop', ''],
  ['postgres://shop:1?hunter2@db.example/shop', ''],
  ['postgres://shop:1#hunter2@db.example/shop', ''],
  ['postgres://shop:Xy@k9/hunter2?7w@db.example/shop', ''],
  ['postgres://db.example/shop&user=shop&password=hunter2', ''],
  [{ url, schema: 'a"b' }, '.schema'],
  [{ url, schema: 'pg_shop' }, '.schema'],
  [{ url, schema: 'a'.repeat(64) }, '.schema'],
  [{ url, prefix: "/it's" }, '.prefix'],
  [{ url, scratchDirectory: '' }, '.scratchDirectory'],
  [{ url, upgradeDelayMs: -1 }, '.upgradeDelayMs'],
  [{ url, actors: 'row' }, '.actors'],
  [{ url, actors: 'rows', connectionsMax: 1 }, '.connectionsMax'],
  [{ url, password: 'hunter2' }, '.password'],
])('%j is rejected without showing the password', (options, path) => {
  const check = () => checkPostgresOptions(options);
  expect(check).toThrow(
    expect.objectContaining({
      code: 'ERR_OPTION_INVALID',
      message: expect.not.stringContaining('hunter2'),
      details: expect.objectContaining({ option: `storage.postgres${path}` }),
    }),
  );
});

test('two stores are rejected', () => {
  expect(() => checkStoreOptions({ postgres: url, etcd: {} })).toThrow('allowed: one of them');
});
