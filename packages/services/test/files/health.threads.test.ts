// @module-tag slow
/** Damage to the folders of nodes: what the controller repairs and reports, and what `replace` protects. */
import { join } from 'node:path';
import { Files } from '@quorate/services';
import { expect } from 'vitest';
import { test } from '../../../cluster/test/platforms/both-platforms.ts';
import { platform } from '../../../cluster/test/platforms/test-platform.ts';
import { untilPasses } from '../../../cluster/test/platforms/waiting.ts';
import { startCluster, temporaryDirectory } from '../../../cluster/test/running-cluster.ts';
import { blockBytes, blockNamesOf, contentOf } from './files-cluster.ts';

test('after a start, blocks are repaired and health() names the file that is lost, although no Files is open', async () => {
  const directory = temporaryDirectory();
  const start = () => startCluster({ nodes: 3, segmentBytes: 2 ** 20, storage: { directory } });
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
  await platform.files.remove(folderOf('a', kept));
  for (const node of ['a', 'b', 'c']) await platform.files.remove(folderOf(node, lost));

  await using cluster = await start();
  const soonMs = 30_000;
  await untilPasses(
    async () => expect(await platform.files.list(folderOf('a', kept))).toEqual(blockNamesOf(kept)),
    soonMs,
  );
  const problems = [
    '1 file block is missing copies; some files cannot be read from the reachable members ("/lost"). Bring back the members that had them. If those are lost, write the files again or remove them',
  ];
  await untilPasses(
    async () => expect(await cluster.health()).toMatchObject({ status: 'degraded', problems }),
    soonMs,
  );

  await using files = await Files.open(cluster);
  await files.rm('/lost');
  await untilPasses(
    async () => expect(await cluster.health()).toMatchObject({ status: 'ok', problems: [] }),
    soonMs,
  );
});

test('a node with a corrupt log is replaced only by force while its folder has last copies', {
  realInCi: true,
}, async () => {
  const directory = temporaryDirectory();
  await using cluster = await startCluster({ nodes: 3, segmentBytes: 2 ** 20, storage: { directory } });
  await using files = await Files.open(cluster, { blockBytes, replicas: 1, timeoutMs: 60_000 });
  const content = contentOf('content', 20 * blockBytes);
  await files.writeFile('/file', content);
  await cluster.faults.kill('c');
  await platform.files.remove(join(directory, 'c/log'));
  await expect(cluster.replace('c')).rejects.toMatchObject({
    code: 'ERR_DATA_LOST',
    details: { paths: ['/file'] },
  });

  await cluster.replace('c', { force: true });
  await platform.files.copyFolder(join(directory, 'c.replaced-1/services'), join(directory, 'c/services'));
  expect((await files.check()).lacking).toEqual([]);
  expect(await files.readFile('/file')).toEqual(content);

  // A disk that is really gone needs no force.
  await cluster.faults.kill('b');
  await platform.files.remove(join(directory, 'b'));
  await cluster.replace('b');
});
