/** Stored runs continue in PostgreSQL: see `write-runs.mjs` and `write-direct-turns.mjs` in `../stored-data`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { patient, RealPostgres } from '../rows/site.ts';
import { expectTurnsContinue, storedTurns } from './direct/stored-turns.ts';
import { expectRunsFinish, releases, stateMachines, stored } from './stored-runs.ts';

describe.for(releases)('%s', (release) => {
  let server: RealPostgres;
  beforeAll(async () => {
    server = await RealPostgres.start();
    // The app's role owns the routines, so the instances replace them as they do in an update.
    await server.sql('SET ROLE shop', readFileSync(join(stored, `runs-${release}/postgres.sql`), 'utf8'));
  }, patient.timeoutMs);
  afterAll(() => server.stop());

  test.concurrent.for(['log', 'rows'] as const)(
    'the runs in its %s finish, and their steps keep their keys',
    async (actors) => {
      const storage = { postgres: { url: server.url, prefix: `/${actors}`, actors } };
      await using cluster = await Cluster.start({
        stateMachines,
        storage,
        startTimeoutMs: patient.timeoutMs,
      });
      await expectRunsFinish(cluster, release, actors);
    },
  );
});

test.concurrent.for(storedTurns)(
  'the runs in the backup of %s continue in rows from the middle of their turns',
  async (name) => {
    await using server = await RealPostgres.start();
    const storage = { postgres: { url: server.url, actors: 'rows' } } as const;
    await Cluster.restore(join(stored, name, 'backup'), storage);
    await expectTurnsContinue({ storage });
  },
);
