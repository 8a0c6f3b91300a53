// @module-tag slow
/** The runs that were stored on disk continue: see the scripts `write-{runs,direct-turns,rounds}.mjs` in `../stored-data`. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Workflows, workflowActorUrl } from '@quorate/services';
import { expect, test } from 'vitest';
import { Children, patient } from '../processes/child.ts';
import { inbox } from '../stored-data/inbox.mjs';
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

test.concurrent.for(['0.8.0', '0.9.0'])(
  'the key of a round that %s has stored counts once, and ends with its run',
  async (release, { onTestFinished }) => {
    const storage = { directory: new Children(onTestFinished).folder };
    cpSync(join(stored, `rounds-${release}`), storage.directory, { recursive: true });
    const options = { storage, stateMachines: { inbox: workflowActorUrl }, startTimeoutMs: 60_000 };
    await using cluster = await Cluster.start(options);
    await using runs = await Workflows.open(cluster, 'inbox', inbox, patient);
    const run = runs.at('ada', patient);
    const append = (idempotencyKey: string, value = idempotencyKey) =>
      runs.at('ada', { ...patient, idempotencyKey }).append('message', value);

    await expect(append('second', 'another')).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
    expect([await append('second'), await append('third'), await append('first')]).toEqual([1, 2, 0]);
    expect(await run.result()).toEqual(['first', 'second', 'third']);
    await run.remove();
    await run.start();
    expect(await append('second')).toBe(0);
  },
);
