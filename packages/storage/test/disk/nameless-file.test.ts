import { mkdtempSync, readdirSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openNamelessFile } from '../../src/disk/nameless-file.ts';
import { linuxRules, rulesOf } from '../../src/disk/platform.ts';

function liesInMemory(path: string): boolean {
  return process.platform === 'linux' && linuxRules.memoryTypes.includes(statfsSync(path).type);
}

function newDirectory(): string {
  const directory = mkdtempSync(join(liesInMemory(tmpdir()) ? '/var/tmp' : tmpdir(), 'quorate-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

test('a nameless file keeps its bytes, and leaves nothing in its directory', async () => {
  const directory = newDirectory();
  const [file, into] = [await openNamelessFile(directory), Buffer.alloc(4)];
  await file.write([Buffer.from('page')], 4_096);
  expect([file.readNow(into, 4_096), into.toString()]).toEqual([4, 'page']);
  if (rulesOf().removesOpenFiles) expect(readdirSync(directory)).toEqual([]);
  await file.close();
  expect(readdirSync(directory)).toEqual([]);
});

test('a missing directory is named, and not created', async () => {
  const directory = newDirectory();
  await expect(openNamelessFile(join(directory, 'missing'))).rejects.toThrow(/missing.*ENOENT/);
  expect(readdirSync(directory)).toEqual([]);
});

test.runIf(process.platform === 'linux')('a directory in memory is rejected', () =>
  expect(openNamelessFile('/dev/shm')).rejects.toThrow('/dev/shm lies in memory'),
);
