/** A large file is freed in steps, and never while somebody needs its content. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { GradualRemoval } from '../../src/disk/gradual-removal.ts';

const mebibyte = 2 ** 20;
const largeBytes = 128 * mebibyte;
let directory: string;
let descriptors: number[];

beforeEach(() => {
  directory = fs.mkdtempSync(join(tmpdir(), 'quorate-removal-'));
  descriptors = [];
});

afterEach(() => {
  vi.restoreAllMocks();
  for (const descriptor of descriptors) fs.closeSync(descriptor);
  fs.rmSync(directory, { recursive: true });
});

/** A sparse file, with a descriptor that shows its size after the name is gone. */
function fileOf(name: string, sizeBytes: number) {
  const path = join(directory, name);
  const descriptor = fs.openSync(path, 'wx');
  descriptors.push(descriptor);
  fs.ftruncateSync(descriptor, sizeBytes);
  return { path, descriptor, sizeBytes: () => fs.fstatSync(descriptor).size };
}

test('the name goes at once and the content in steps, also on a busy disk, and then the thread sleeps', () => {
  const removal = new GradualRemoval();
  const file = fileOf('large', largeBytes);
  removal.remove(file.path);
  expect(fs.readdirSync(directory)).toEqual([]);
  expect(removal.sleepMsMax).toBeLessThan(100);
  for (let calls = 0; calls < 16; calls++) removal.answered();
  expect(file.sizeBytes()).toBe(largeBytes - mebibyte);
  for (let steps = 1; steps < 128; steps++) removal.step();
  expect(file.sizeBytes()).toBe(0);
  expect(removal.sleepMsMax).toBe(Number.POSITIVE_INFINITY);
});

test('the directory is synced without the name before any content is freed', () => {
  const removal = new GradualRemoval();
  const file = fileOf('large', largeBytes);
  const { fsyncSync } = fs;
  const syncs: object[] = [];
  vi.spyOn(fs, 'fsyncSync').mockImplementation((descriptor) => {
    const { ino } = fs.fstatSync(descriptor);
    syncs.push({ ino, names: fs.readdirSync(directory), sizeBytes: file.sizeBytes() });
    fsyncSync(descriptor);
  });
  removal.remove(file.path);
  for (let steps = 0; steps < 128; steps++) removal.step();
  expect(file.sizeBytes()).toBe(0);
  expect(syncs).toEqual([{ ino: fs.statSync(directory).ino, names: [], sizeBytes: largeBytes }]);
});

test('if that sync fails, the name may come back, and so the content stays whole', () => {
  const removal = new GradualRemoval();
  const file = fileOf('large', largeBytes);
  vi.spyOn(fs, 'fsyncSync').mockImplementation(() => {
    throw new Error('EIO');
  });
  expect(() => removal.remove(file.path)).toThrow('EIO');
  removal.step();
  expect(file.sizeBytes()).toBe(largeBytes);
});

test.each(['is small', 'is being read', 'has another name'])('a file that %s is only unlinked', (why) => {
  const removal = new GradualRemoval();
  const sizeBytes = why === 'is small' ? largeBytes - 1 : largeBytes;
  const file = fileOf('file', sizeBytes);
  if (why === 'is being read') removal.openDescriptors.add(file.descriptor);
  if (why === 'has another name') fs.linkSync(file.path, join(directory, 'link'));
  removal.remove(file.path);
  removal.step();
  expect(fs.existsSync(file.path)).toBe(false);
  expect(file.sizeBytes()).toBe(sizeBytes);
});

test('the target of a symbolic link stays whole', () => {
  const removal = new GradualRemoval();
  const file = fileOf('target', largeBytes);
  fs.symlinkSync(file.path, join(directory, 'link'));
  removal.remove(join(directory, 'link'));
  removal.step();
  expect(fs.readdirSync(directory)).toEqual(['target']);
  expect(file.sizeBytes()).toBe(largeBytes);
});
