/** The options of `quorate actors` that change actors, on PostgreSQL. */
import { test } from 'vitest';
import { RealPostgres } from '../../../storage/test/stores/postgres/real-postgres.ts';
import { Folder } from '../command.ts';
import { expectRepairs } from './repairs.ts';

test.for(['rows', 'log'] as const)('they repair an actor whose migration throws: %s', async (actors) => {
  await using server = await RealPostgres.start('fsync=off');
  const storage = { postgres: { url: server.url, actors } };
  await expectRepairs(new Folder(), { storage }, { storage });
});
