import { Database } from '@quorate/sql';
import { expect, onTestFinished, test } from 'vitest';
import { patient, RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { startInstance } from './instances.ts';

test('a stream sees one moment during a long write', async () => {
  const etcd = await RealEtcd.start();
  onTestFinished(() => etcd.stop());
  const db = await Database.open(await startInstance(etcd.newPrefix()), 'shop', patient);
  const numbers = 'with recursive n(x) as (select 1 union all select x + 1 from n limit 100000)';
  await db.run(`create table t as ${numbers} select 1 v from n`, [], patient);
  let sum = 0;
  for await (const { v } of db.stream<{ v: number }>('select v from t', [], patient)) {
    if (sum === 0) await db.run('update t set v = 2', [], patient);
    sum += v;
  }
  expect([sum, await db.query('select sum(v) s from t', [], patient)]).toEqual([100_000, [{ s: 200_000 }]]);
});
