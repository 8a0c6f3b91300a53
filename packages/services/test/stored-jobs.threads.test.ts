// @module-tag slow
/** The jobs that releases have stored continue: see `write-lost-workers.mjs` and `write-awaited-jobs.mjs` in `stored-data`. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Jobs } from '@quorate/services';
import { expect, test } from 'vitest';
import { Children } from './processes/child.ts';
import { expectJobsContinue, releases, stateMachines } from './stored-awaited-jobs.ts';

const task = new URL('./stored-data/release-task.mjs', import.meta.url);
const patient = { timeoutMs: 60_000 };

test('jobs that have lost workers complete, and the results of run are kept', async ({ onTestFinished }) => {
  const storage = { directory: new Children(onTestFinished).folder };
  cpSync(join(import.meta.dirname, 'stored-data/jobs-0.5.0'), storage.directory, { recursive: true });
  // The second start reads the snapshot that the first has written after the upgrade.
  for (let start = 0; start < 2; start++) {
    await using cluster = await Cluster.start({ storage });
    await using jobs = await Jobs.open(cluster, patient);
    for (const [part, losses] of Object.entries({ snapshot: 9, log: 2 })) {
      for (const id of [`${part}-1`, `${part}-2`]) {
        expect(await jobs.wait(id, patient)).toBe('a later release');
        expect(await jobs.get(id, patient)).toMatchObject({ attempts: losses + 1 });
      }
      expect(await jobs.run(task, 'hang', { ...patient, id: `${part}-run` })).toBe('a later release');
      expect(await jobs.run(task, 'return', { ...patient, id: `${part}-result` })).toBe('0.5.0');
    }
  }
});

test.concurrent.for(releases)(
  'the suspects of %s complete, and each reply to its awaited jobs arrives once',
  async (release, { onTestFinished }) => {
    const storage = { directory: new Children(onTestFinished).folder };
    cpSync(join(import.meta.dirname, `stored-data/jobs-${release}`), storage.directory, { recursive: true });
    for (let start = 0; start < 2; start++) {
      await using cluster = await Cluster.start({ storage, stateMachines });
      await expectJobsContinue(cluster, release);
    }
  },
);
