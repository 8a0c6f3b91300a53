/** `format-1.sql` is a dump of the first schema, with a record before a break and one after it. Never rewrite it. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { patient, RealPostgres } from '../../../consensus/test/platform/stores/postgres/real-postgres.ts';
import { startInstance } from './instances.ts';

test('the tables and functions of format 1 open, and replay to the hash of their mark', async () => {
  await using server = await RealPostgres.start();
  await server.sql('SET ROLE shop', readFileSync(new URL('./format-1.sql', import.meta.url), 'utf8'));
  const instance = await startInstance(server.url);
  expect(await instance.query('all', patient)).toEqual([
    ['before', 1],
    ['after', 1],
  ]);
});
