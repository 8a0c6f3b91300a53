// @module-tag slow
/** A transaction does not commit without a statement whose failure its function has not seen. */
import { Cluster } from '@quorate/cluster';
import { Database, type SqlTransaction } from '@quorate/sql';
import { expect, onTestFinished, test } from 'vitest';

const debit = (tx: SqlTransaction) => tx.run('update accounts set n = n - 100 where id = 1');
const credit = (tx: SqlTransaction) => tx.run('update accounts set n = n + 100 where id = 2');

test('a failed statement rolls the transaction back, unless its error was caught', async () => {
  const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  onTestFinished(() => cluster.stop());
  const db = await Database.open(cluster, 'bank');
  await db.exec(
    'create table accounts (id primary key, n check (n >= 0)); insert into accounts values (1, 10), (2, 0)',
  );
  const total = () => db.query('select sum(n) as total from accounts');
  const transfer = async (tx: SqlTransaction): Promise<void> => {
    await credit(tx);
    await debit(tx);
  };
  const careless: ((tx: SqlTransaction) => unknown)[] = [
    (tx) => void [debit(tx), credit(tx)],
    (tx) => [debit(tx), credit(tx)][1],
    (tx) => void credit(tx).then(() => debit(tx)),
    (tx) => void transfer(tx).catch(() => undefined),
    (tx) => tx.transaction((inner) => void [credit(inner), debit(inner)]),
  ];
  for (const body of careless) {
    await expect(db.transaction(body), String(body)).rejects.toThrow('CHECK constraint');
    expect(await total()).toEqual([{ total: 10 }]);
  }
  await db.transaction(async (tx) => {
    await expect(transfer(tx)).rejects.toThrow('CHECK constraint');
    void debit(tx).catch(() => undefined);
  });
  expect(await total()).toEqual([{ total: 110 }]);
});
