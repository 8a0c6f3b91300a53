/** Files that are deleted or replaced under a running log are noticed, and nothing else is taken for that. */
import { cpSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@quorate/core';
import { expect, onTestFinished, test } from 'vitest';
import { missingFiles } from '../../src/disk/missing-files.ts';
import { nodeFileSystem } from '../../src/disk/node-file-system.ts';
import { poolCalls } from '../../src/disk/system-calls.ts';
import { WriteAheadLog } from '../../src/wal/wal.ts';

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-lost-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function openLog(calls = poolCalls) {
  const directory = `${newFolder()}/log`;
  const fileSystem = nodeFileSystem(calls);
  const log = await WriteAheadLog.open({
    fileSystem,
    directory,
    clock: systemClock,
    segmentBytes: 4096,
    onFailure() {},
  });
  onTestFinished(() => log.close());
  let index = 0;
  const append = (bytes: number) => {
    const entries = [{ index: ++index, reign: 1, timeMs: 0, payload: new Uint8Array(bytes) }];
    return new Promise<void>((resolve) =>
      log.append([{ type: 'entries', group: 0, epoch: 1, entries }], resolve),
    );
  };
  return { log, directory, append };
}

test.skipIf(process.platform === 'win32').each([
  ['in the same segment', 1],
  ['in the next segment', 5_000],
])('a log that was replaced by its copy is removed, when it continues %s', async (_, bytes) => {
  const { log, directory, append } = await openLog();
  expect(await log.isRemoved()).toBe(false);
  cpSync(directory, `${directory}.copy`, { recursive: true });
  renameSync(directory, `${directory}.old`);
  renameSync(`${directory}.copy`, directory);
  await append(bytes);
  await expect.poll(() => log.isRemoved()).toBe(true);
});

test('new segments raise no alarm', async () => {
  const { log, append } = await openLog();
  for (let count = 0; count < 10; count++)
    expect(await Promise.all([append(3_000), log.isRemoved()])).toEqual([undefined, false]);
});

test('a file system on which identities never match raises no alarm', async () => {
  const { log } = await openLog({ ...poolCalls, isSameFile: async () => false });
  expect(await log.isRemoved()).toBe(false);
});

test.each([3, 40])(
  'of %i files, one that its owner gives up during the search is not missing',
  async (length) => {
    const folder = newFolder();
    let needed = Array.from({ length }, (_, at) => `${folder}/${at}`);
    for (const path of needed.slice(2)) writeFileSync(path, '');
    const missing = missingFiles(nodeFileSystem(), () => needed);
    needed = needed.slice(1);
    expect(await missing).toEqual([`${folder}/1`]);
  },
);
