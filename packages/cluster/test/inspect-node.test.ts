/** The folder of a node is inspected while the node may still change it. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type FileSystem, nodeFileSystem } from '@quorate/storage';
import { diskError } from '@quorate/storage/internal';
import { expect, onTestFinished, test } from 'vitest';
import { inspectNode } from '../src/maintenance/inspection/inspect-node.ts';
import { realPlatform } from '../src/platform/platform.ts';

/** The problems of a stored node with an old snapshot, to which something happens between the listing and the reading. */
async function problemsIf(beforeOpening: (path: string) => void): Promise<readonly string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-inspect-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  cpSync(join(import.meta.dirname, 'stored-data/8056aac/raft/b'), directory, { recursive: true });
  const snapshots = join(directory, 'snapshots');
  const old = join(snapshots, '0-1-1-1.snap');
  cpSync(join(snapshots, readdirSync(snapshots)[0] as string), old);
  const disk = nodeFileSystem();
  const fileSystem: FileSystem = {
    ...disk,
    async open(path, mode) {
      if (path === old) beforeOpening(path);
      return disk.open(path, mode);
    },
  };
  return (await inspectNode({ ...realPlatform, fileSystem }, directory, undefined)).problems;
}

test('a snapshot that is removed meanwhile is no problem', async () => {
  expect(await problemsIf(rmSync)).toEqual([]);
});

test('a snapshot that stays and cannot be read is one', async () => {
  const problems = await problemsIf((path) => {
    throw diskError('EIO', 'open', path);
  });
  expect(problems).toEqual([expect.stringMatching(/0-1-1-1\.snap: EIO/)]);
});
