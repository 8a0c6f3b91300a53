/** What an app runs at each start must not count as new data, or it could not start in order to delete rows. */
import { expect, test } from 'vitest';
import { lockMigrations } from '../src/adapters/migration-lock.ts';
import machine from '../src/database-machine.ts';
import type { Database, SqlParameter } from '../src/index.ts';

const context = { position: 1, timeMs: 1e12, leaseTimeMs: 0, random: () => 0, notify: () => undefined };

function databaseWith(...texts: string[]) {
  const database = machine.create();
  database.apply(
    texts.map((text) => [text] as const),
    context,
  );
  return database;
}

test.each([
  ['CREATE TABLE IF NOT EXISTS "T" (a, b)', false],
  ['create unique index if not exists by_a on t (a)', false],
  ['create index if not exists by_b on t (b)', true],
  ['create table if not exists copy as select * from t', true],
])('%s adds data: %s', (text, addsData) => {
  const database = databaseWith('create table t (a, b)', 'create unique index by_a on t (a)');
  expect(database.addsData?.([[text]])).toBe(addsData);
});

test('the lock of migrations adds no data', async () => {
  const database = databaseWith("create table locks as select 'only' id, 0 is_locked");
  const verdicts = new Set<unknown>();
  const run = async (text: string, values: SqlParameter[]) => {
    verdicts.add(database.addsData?.([[text, ...values]]));
    return database.apply([[text, ...values]], context)[0];
  };
  const release = await lockMigrations(
    { run } as unknown as Database,
    { lockTable: 'locks', lockRowId: 'only' },
    undefined,
  );
  await release();
  expect([...verdicts]).toEqual([false]);
});
