/** `format-1.sql` is a dump of the first schema, with a record before a break and one after it. Never rewrite it. */
import { readFileSync } from 'node:fs';
import { Cluster } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { patient, RealPostgres } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { expectWholeAfterWrite, stateMachines } from '../actors/stored-archive.ts';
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

test.for(['0.4.0', '0.7.0', '0.8.0', '0.9.0'])(
  'the actors of %s have their collections, timers and stuck messages',
  async (release) => {
    await using server = await RealPostgres.start();
    await server.sql(
      'SET ROLE shop',
      readFileSync(new URL(`./archive-${release}.sql`, import.meta.url), 'utf8'),
    );
    const options = { stateMachines, storage: { postgres: server.url }, startTimeoutMs: patient.timeoutMs };
    await expectWholeAfterWrite(() => Cluster.start(options));
  },
);
