/** The program of docs/deploy/etcd.md, as two instances on one etcd. */
import { expect, test } from 'vitest';
import { RealEtcd } from '../../packages/storage/test/stores/etcd/real-etcd.ts';
import { runExample } from '../run-example.ts';

test('two instances issue each invoice number once', async () => {
  await using etcd = await RealEtcd.start();
  const outputs = await Promise.all([1, 2].map(() => runExample('guides/etcd', ...etcd.endpoints)));
  expect(outputs.flat().sort()).toEqual([1, 2, 3, 4, 5, 6].map((number) => `invoice ${number}`));
});
