// @module-tag slow
/** The runs that were stored on disk continue: see `write-runs.mjs` and `write-direct-turns.mjs` in `../stored-data`. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/consensus';
import { test } from 'vitest';
import { Children } from '../processes/child.ts';
import { expectTurnsContinue, storedTurns } from './direct/stored-turns.ts';
import { expectRunsFinish, stateMachines, stored } from './stored-runs.ts';

test.concurrent.for(['directory', 'backup'])(
  'the runs in a %s of 0.7.0 finish, and their steps keep their keys',
  async (kind, { onTestFinished }) => {
    const storage = { directory: join(new Children(onTestFinished).folder, 'data') };
    if (kind === 'backup') await Cluster.restore(join(stored, kind), storage);
    else cpSync(join(stored, kind), storage.directory, { recursive: true });
    await using cluster = await Cluster.start({ nodes: 1, stateMachines, storage, startTimeoutMs: 60_000 });
    await expectRunsFinish(cluster, 'directory');
  },
);

test.concurrent('the runs in a directory continue from the middle of their direct turns', async ({
  onTestFinished,
}) => {
  const storage = { directory: new Children(onTestFinished).folder };
  cpSync(join(storedTurns, 'directory'), storage.directory, { recursive: true });
  await expectTurnsContinue({ storage });
});
