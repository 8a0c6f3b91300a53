import { Database } from '@quorate/sql';
import { expect, test } from 'vitest';
import { patient, RealPostgres, urlOf } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { startInstance } from './instances.ts';

test('the transactions of two instances take turns, and each reads what the one before has written', async () => {
  await using server = await RealPostgres.start();
  const open = async () => Database.open(await startInstance(urlOf(server)), 'shop', patient);
  const [one, other] = [await open(), await open()];
  await one.run('create table t as select 0 count', [], patient);
  const add = (db: Database) =>
    db.transaction(async (tx) => {
      const { rows } = await tx.run('select count from t');
      await tx.run('update t set count = ?', [Number(rows[0]) + 1]);
    }, patient);
  await Promise.all([one, other].flatMap((db) => Array.from({ length: 10 }, () => add(db))));
  expect(await other.query('select count from t', [], patient)).toEqual([{ count: 20 }]);
});
