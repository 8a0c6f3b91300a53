// @module-tag slow
/** Damage to the folders of real nodes: what the controller repairs and reports, and what `replace` protects. */
import { cp, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/consensus';
import { Files } from '@quorate/services';
import { expect, onTestFinished, test, vi } from 'vitest';
import { blockBytes, blockNamesOf, contentOf } from './files-cluster.ts';

test('after a start, blocks are repaired and health() names the file that is lost, although no Files is open', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-files-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const start = () => Cluster.start({ nodes: 3, segmentBytes: 2 ** 20, storage: { directory } });
  const [kept, lost] = [contentOf('kept', blockBytes), contentOf('lost', blockBytes)];
  const folderOf = (node: string, content: Buffer): string =>
    join(directory, node, 'services/quorate-blocks', String(blockNamesOf(content)[0]).slice(0, 2));
  {
    await using cluster = await start();
    await using files = await Files.open(cluster, { smallFileBytes: 0, timeoutMs: 60_000 });
    await files.writeFile('/kept', kept);
    await files.writeFile('/lost', lost);
    await files.check();
  }
  await rm(folderOf('a', kept), { recursive: true });
  for (const node of ['a', 'b', 'c']) await rm(folderOf(node, lost), { recursive: true });

  await using cluster = await start();
  const soon = { timeout: 30_000, interval: 200 };
  await vi.waitFor(async () => expect(await readdir(folderOf('a', kept))).toEqual(blockNamesOf(kept)), soon);
  const problems = [
    '1 file block is missing copies; some files cannot be read from the reachable members ("/lost"). Bring back the members that had them. If those are lost, write the files again or remove them',
  ];
  await vi.waitFor(
    async () => expect(await cluster.health()).toMatchObject({ status: 'degraded', problems }),
    soon,
  );

  await using files = await Files.open(cluster);
  await files.rm('/lost');
  await vi.waitFor(
    async () => expect(await cluster.health()).toMatchObject({ status: 'ok', problems: [] }),
    soon,
  );
});

test('a node with a corrupt log is replaced only by force while its folder has last copies', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-files-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await using cluster = await Cluster.start({ nodes: 3, segmentBytes: 2 ** 20, storage: { directory } });
  await using files = await Files.open(cluster, { blockBytes, replicas: 1, timeoutMs: 60_000 });
  const content = contentOf('content', 20 * blockBytes);
  await files.writeFile('/file', content);
  await cluster.faults.kill('c');
  await rm(join(directory, 'c/log'), { recursive: true });
  await expect(cluster.replace('c')).rejects.toMatchObject({
    code: 'ERR_DATA_LOST',
    details: { paths: ['/file'] },
  });

  await cluster.replace('c', { force: true });
  await cp(join(directory, 'c.replaced-1/services'), join(directory, 'c/services'), { recursive: true });
  expect((await files.check()).lacking).toEqual([]);
  expect(await files.readFile('/file')).toEqual(content);

  // A disk that is really gone needs no force.
  await cluster.faults.kill('b');
  await rm(join(directory, 'b'), { recursive: true });
  await cluster.replace('b');
});
