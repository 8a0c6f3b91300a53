import { Database } from '@quorate/sql';
import { expect, onTestFinished, test } from 'vitest';
import { patient, RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { startInstance } from './instances.ts';

test('the transactions of two instances take turns, and each fits into a request to etcd', async () => {
  const etcd = await RealEtcd.start();
  onTestFinished(() => etcd.stop());
  const place = etcd.newPrefix();
  const open = async () => Database.open(await startInstance(place), 'shop', patient);
  const [one, other] = [await open(), await open()];
  await one.run('create table t as select 0 count, null body', [], patient);
  const add = (db: Database, bytes = 1) =>
    db.transaction(async (tx) => {
      const { rows } = await tx.run('select count from t');
      await tx.run('update t set count = ?, body = ?', [Number(rows[0]) + 1, new Uint8Array(bytes)]);
    }, patient);
  await Promise.all([one, other].flatMap((db) => Array.from({ length: 10 }, () => add(db))));
  await add(one, 1_306_000);
  await expect(add(one, 1_310_000)).rejects.toThrow('exceeds 1.25 MiB');
  expect(await other.query('select count from t', [], patient)).toEqual([{ count: 21 }]);
});
