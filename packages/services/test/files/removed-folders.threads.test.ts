// @module-tag slow
/** On a real disk, because the simulated one never removes a folder. */
import { mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Files } from '@quorate/services';
import { expect, onTestFinished, test } from 'vitest';
import { blockBytes, contentOf } from './files-cluster.ts';

test('one check mends a node whose blocks were removed with their folders while it ran', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-files-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await using cluster = await Cluster.start({ nodes: 3, segmentBytes: 2 ** 20, storage: { directory } });
  await using files = await Files.open(cluster, { blockBytes, timeoutMs: 60_000 });
  await files.writeFile('/file', contentOf('content', 40 * blockBytes));
  await files.check();
  // A recursive removal is not atomic, and fails if the node writes a block meanwhile.
  await rename(join(directory, 'b', 'services'), join(directory, 'removed'));
  expect(await files.check()).toMatchObject({ lacking: [] });
});
