/** Stored runs continue in PostgreSQL: see `write-runs.mjs` and `write-direct-turns.mjs` in `../stored-data`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/consensus';
import { afterAll, test } from 'vitest';
import { patient, RealPostgres } from '../rows/site.ts';
import { expectTurnsContinue, storedTurns } from './direct/stored-turns.ts';
import { expectRunsFinish, stateMachines, stored } from './stored-runs.ts';

const server = await RealPostgres.start();
afterAll(() => server.stop());
// The app's role owns the routines, so the instances replace them as they do in an update.
await server.sql('SET ROLE shop', readFileSync(join(stored, 'postgres.sql'), 'utf8'));

test.concurrent.for(['log', 'rows'] as const)(
  'the runs in the %s of 0.7.0 finish, and their steps keep their keys',
  async (actors) => {
    const storage = { postgres: { url: server.url, prefix: `/${actors}`, actors } };
    await using cluster = await Cluster.start({ stateMachines, storage, startTimeoutMs: patient.timeoutMs });
    await expectRunsFinish(cluster, actors);
  },
);

test.concurrent('the runs of a backup continue in rows from the middle of their direct turns', async () => {
  const storage = { postgres: { url: server.url, schema: 'restored', actors: 'rows' } } as const;
  await Cluster.restore(join(storedTurns, 'backup'), storage);
  await expectTurnsContinue({ storage });
});
