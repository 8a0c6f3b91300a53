// @module-tag slow
/** The runs that were stored on disk continue: see `write-runs.mjs` and `write-direct-turns.mjs` in `../stored-data`. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { test } from 'vitest';
import { Children } from '../processes/child.ts';
import { expectTurnsContinue, storedTurns } from './direct/stored-turns.ts';
import { expectRunsFinish, releases, stateMachines, stored } from './stored-runs.ts';

test.concurrent.for(
  releases.flatMap((release) => ['directory', 'backup'].map((kind) => [kind, release] as const)),
)(
  'the runs in a %s of %s finish, and their steps keep their keys',
  async ([kind, release], { onTestFinished }) => {
    const storage = { directory: join(new Children(onTestFinished).folder, 'data') };
    if (kind === 'backup') await Cluster.restore(join(stored, `runs-${release}`, kind), storage);
    else cpSync(join(stored, `runs-${release}`, kind), storage.directory, { recursive: true });
    await using cluster = await Cluster.start({ nodes: 1, stateMachines, storage, startTimeoutMs: 60_000 });
    await expectRunsFinish(cluster, release, 'directory');
  },
);

test.concurrent.for(storedTurns)(
  'the runs in the directory of %s continue from the middle of their turns',
  async (name, { onTestFinished }) => {
    const storage = { directory: new Children(onTestFinished).folder };
    cpSync(join(stored, name, 'directory'), storage.directory, { recursive: true });
    await expectTurnsContinue({ storage });
  },
);
