/** The real event loop decides which calls count as made inside a transaction of Kysely. */
import { Cluster } from '@quorate/cluster';
import { Database, kyselyDialect } from '@quorate/sql';
import * as kysely from 'kysely';
import { expect, onTestFinished, test } from 'vitest';

test('a write through the outer instance fails at once inside a transaction, and waits beside it', async () => {
  const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  onTestFinished(() => cluster.stop());
  const db = await Database.open(cluster, 'app');
  await db.run('create table t (name)');
  const outer = new kysely.Kysely<{ t: { name: string } }>({ dialect: kyselyDialect(db, kysely) });
  const insert = (on: typeof outer, name: string) => on.insertInto('t').values({ name }).execute();
  const misuse = { details: { code: 'SQLITE_MISUSE' } };
  // Kysely starts its driver during the first round.
  for (let round = 0; round < 2; round++) {
    let entered = (): void => undefined;
    const inside = new Promise<void>((resolve) => {
      entered = resolve;
    });
    const transaction = outer.transaction().execute(async (tx) => {
      entered();
      await expect(insert(outer, 'wrong')).rejects.toMatchObject(misuse);
      await insert(tx, 'inside');
      await expect(outer.transaction().execute(async () => 1)).rejects.toMatchObject(misuse);
    });
    await Promise.all([transaction, inside.then(() => insert(outer, 'beside'))]);
  }
  const rows = await outer.selectFrom('t').select('name').execute();
  expect(rows.map(({ name }) => name)).toEqual(['inside', 'beside', 'inside', 'beside']);
});
