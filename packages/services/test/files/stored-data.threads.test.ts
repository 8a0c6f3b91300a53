// @module-tag slow
/** What `Files` has stored opens whole: see `stored-data/write.ts`. */
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Files } from '@quorate/services';
import { expect, onTestFinished, test } from 'vitest';

test('manifests, blocks, and the entries of a reader and an upload', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-stored-files-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await cp(join(import.meta.dirname, 'stored-data', 'first'), directory, { recursive: true });
  await using cluster = await Cluster.start({ storage: { directory } });
  await using files = await Files.open(cluster, { timeoutMs: 30_000 });
  expect(await files.readdir('/', { recursive: true })).toEqual(['empty', 'folder', 'folder/text']);
  expect(await files.readFile('/folder/text', 'utf8')).toBe('ab'.repeat(600));
  expect(await files.stat('/empty')).toMatchObject({ size: 0 });
  // The reader needs the third block, and the upload may still name the excess one.
  expect(await files.check()).toMatchObject({ files: 2, blocks: 3, lacking: [], excess: 1, removed: 0 });
});

test('small files in a snapshot and in the log: see `stored-data/write-small.ts`', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-stored-files-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await cp(join(import.meta.dirname, 'stored-data', 'small'), directory, { recursive: true });
  await using cluster = await Cluster.start({ storage: { directory } });
  await using files = await Files.open(cluster, { timeoutMs: 30_000 });
  for (const part of ['early', 'late']) {
    await files.rm(`/${part}/same`);
    expect(await files.readFile(`/${part}/renamed`, 'utf8')).toBe(`${part} text`);
    expect(await files.readFile(`/${part}/beyond`, 'utf8')).toBe(`${part} beyond the budget`);
  }
  expect(await files.check()).toMatchObject({ files: 4, blocks: 2 });
});
