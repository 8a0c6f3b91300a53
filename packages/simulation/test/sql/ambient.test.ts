// @module-tag slow
import { randomUUID } from 'node:crypto';
import { defineSqlMachine, type Sql } from '@quorate/sql';
import { expect, test } from 'vitest';
import { simulateCluster } from '../../src/index.ts';

const stamp = (sql: Sql) =>
  // biome-ignore lint/complexity/useDateNow: the constructor is under test
  void sql.run('insert into stamps values (?, ?)', new Date().valueOf(), Math.random());

const stamping = defineSqlMachine<string, null, unknown, unknown>(
  { version: 1, schema: (sql) => sql.run('create table stamps (atMs, drawn)') },
  (sql) => ({
    apply(command, { timeMs }) {
      if (command === 'id') return randomUUID();
      stamp(sql);
      return Math.floor(timeMs);
    },
    wakeAtMs: () => (sql.all('select 1 from stamps').length === 1 ? 0 : undefined),
    wake: () => stamp(sql),
    query: () => sql.all('select * from stamps'),
  }),
);

test('the replicas of an SQL state machine store the simulated time and the same chance', async () => {
  const call = { timeoutMs: 60_000 };
  // The simulation fails if the digests of the replicas differ.
  await simulateCluster({ seed: 1, stateMachine: stamping }, async (cluster) => {
    const atMs = await cluster.propose('stamp', call);
    await expect(cluster.propose('id', call)).rejects.toThrow('use context.position');
    await cluster.sleep(2_000);
    expect(await cluster.query(null, call)).toMatchObject([
      { atMs },
      { atMs: expect.closeTo(Number(atMs), -6) },
    ]);
  });
});
