// @module-tag slow
/** Stored indexes open whole: see `stored-data/write-indexes.mjs`. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { test } from 'vitest';
import { Children } from '../../processes/child.ts';
import { expectBackfillInMetrics } from './deploys.ts';
import { expectStoredIndexes, ticketsModule } from './desk.ts';
import { expectIndexesFinish, releases, stateMachines, storedBy } from './unfinished.ts';

const stored = join(import.meta.dirname, '../stored-data');

test.for(['indexes', 'backup-indexes'])(
  '%s keeps its entries and cursors',
  async (name, { onTestFinished }) => {
    const storage = { directory: join(new Children(onTestFinished).folder, 'data') };
    if (name.startsWith('backup')) await Cluster.restore(join(stored, name), storage);
    else cpSync(join(stored, name), storage.directory, { recursive: true });
    await using cluster = await Cluster.start({
      nodes: 1,
      stateMachines: { tickets: ticketsModule() },
      storage,
    });
    await expectStoredIndexes(cluster, readFileSync(join(stored, 'indexes-cursor.txt'), 'utf8'));
    await expectBackfillInMetrics(cluster);
  },
);

test.for(releases.flatMap((release) => ['directory', 'backup'].map((form) => [form, release] as const)))(
  'the stale actors and the unfinished scan in the %s of %s are indexed',
  async ([form, release], { onTestFinished }) => {
    const storage = { directory: join(new Children(onTestFinished).folder, 'data') };
    if (form === 'backup') await Cluster.restore(storedBy(release, form), storage);
    else cpSync(storedBy(release, form), storage.directory, { recursive: true });
    await using cluster = await Cluster.start({ nodes: 1, stateMachines, storage });
    await expectIndexesFinish(cluster, release, 'directory');
  },
);
