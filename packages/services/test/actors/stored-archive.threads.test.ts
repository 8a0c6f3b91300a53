// @module-tag slow
/** Actors in pages open whole: see `stored-data/write-archive.mjs`. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { debtsModule, expectStoredRejections } from '../contract/kept-rejections.ts';
import { Children } from '../processes/child.ts';
import {
  expectWhole,
  expectWholeAfterWrite,
  noteOnce,
  openArchives,
  patient,
  stateMachines,
} from './stored-archive.ts';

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
  expect(await noteOnce(restored)).toBe(3);
  await expectWhole(restored, 'later');
});

test('a backup of 0.4.0 has its collections, timers and stuck messages', async ({ onTestFinished }) => {
  const storage = { directory: join(new Children(onTestFinished).folder, 'restored') };
  await Cluster.restore(join(stored, 'backup-0.4.0'), storage);
  await expectWholeAfterWrite(() => Cluster.start({ nodes: 1, stateMachines, storage }));
});

test.for([
  'archive-keys',
  'archive-0.5.0',
  'backup-0.5.0',
  'archive-0.7.0',
  'backup-0.7.0',
  'archive-0.8.0',
  'backup-0.8.0',
  'archive-0.9.0',
  'backup-0.9.0',
])('the idempotency keys in %s still recognize their calls', async (name, { onTestFinished }) => {
  const storage = { directory: join(new Children(onTestFinished).folder, 'data') };
  if (name.startsWith('backup')) await Cluster.restore(join(stored, name), storage);
  else cpSync(join(stored, name), storage.directory, { recursive: true });
  await using cluster = await Cluster.start({ nodes: 1, stateMachines, storage });
  await using archives = await openArchives(cluster);
  for (const part of ['snapshot', 'log']) {
    const removed = archives.at('removed', { ...patient, idempotencyKey: part });
    const note = { part, list: [1.5, -7, null, 'é'], types: [new Map([[1n, new Date(2)]]), Buffer.of(3)] };
    await expect(removed.note('another')).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
    expect(await removed.note(note)).toBe(1);
  }
  await expectWhole(cluster);
});

test.for(['rejections', 'rejections-0.8.0', 'rejections-0.9.0'].flatMap((name) => [name, `backup-${name}`]))(
  'the keys in %s still have their rejections',
  async (name, { onTestFinished }) => {
    const storage = { directory: join(new Children(onTestFinished).folder, 'data') };
    if (name.startsWith('backup')) await Cluster.restore(join(stored, name), storage);
    else cpSync(join(stored, name), storage.directory, { recursive: true });
    await using cluster = await Cluster.start({ nodes: 1, stateMachines: { debts: debtsModule }, storage });
    await expectStoredRejections(cluster);
  },
);
