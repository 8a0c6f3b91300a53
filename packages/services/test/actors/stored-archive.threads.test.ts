// @module-tag slow
/** Actors in pages open whole: see `stored-data/write-archive.mjs`. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/consensus';
import { test } from 'vitest';
import { Children } from '../processes/child.ts';
import { expectWhole, expectWholeAfterWrite, patient, stateMachines } from './stored-archive.ts';

const stored = join(import.meta.dirname, 'stored-data');

test('a directory of 0.4.0 is whole after the upgrade, a write, a backup and a restore', async ({
  onTestFinished,
}) => {
  const storage = { directory: new Children(onTestFinished).folder };
  cpSync(join(stored, 'archive-0.4.0'), storage.directory, { recursive: true });
  await expectWholeAfterWrite(() => Cluster.start({ stateMachines, storage }));

  const { folder } = new Children(onTestFinished);
  {
    await using upgraded = await Cluster.start({ stateMachines, storage });
    await upgraded.backup(join(folder, 'backup'), patient);
  }
  const directory = join(folder, 'restored');
  await Cluster.restore(join(folder, 'backup'), { directory });
  await using restored = await Cluster.start({ nodes: 1, stateMachines, storage: { directory } });
  await expectWhole(restored, 'later');
});

test('a backup of 0.4.0 has its collections, timers and stuck messages', async ({ onTestFinished }) => {
  const storage = { directory: join(new Children(onTestFinished).folder, 'restored') };
  await Cluster.restore(join(stored, 'backup-0.4.0'), storage);
  await expectWholeAfterWrite(() => Cluster.start({ nodes: 1, stateMachines, storage }));
});
