import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { newProtocolCommand, writeProject } from '../../src/commands/new-protocol/command.ts';
import { writeFolder } from '../../src/commands/new-protocol/project-folder.ts';
import { temporaryDirectory } from '../start-bench.ts';

const gitUrl = 'git+https://example.com/quorate.git';

/** Prints nothing. With `--quorate`, nothing has to be packed. */
async function newProtocol(folder: string, ...options: readonly string[]): Promise<void> {
  const command = newProtocolCommand();
  command.parseOptions(['--quorate', gitUrl, ...options]);
  await writeProject(folder, command.opts());
}

const read = (folder: string, file: string): string => readFileSync(join(folder, file), 'utf8');

test.each([
  ['deep/er/zab', 'zab'],
  ["Ann's Paxos (v2)", 'ann-s-paxos-v2'],
  ['Übereinkunft', 'ubereinkunft'],
  ['共识', 'my-protocol'],
  ['Raft', 'my-raft'],
  ['quorate', 'my-quorate'],
])('the folder %s gives the name %s', async (path, name) => {
  const folder = join(temporaryDirectory(), path);
  await newProtocol(folder);
  expect(JSON.parse(read(folder, 'package.json'))).toMatchObject({ name, dependencies: { quorate: gitUrl } });
  expect(read(folder, 'src/protocol.ts')).toContain(`name: '${name}',`);
});

test('a new repository counts as empty, and a relative tarball is found from the project', async () => {
  const [folder, tarball] = [temporaryDirectory(), join(temporaryDirectory(), 'q.tgz')];
  mkdirSync(join(folder, '.git'));
  writeFileSync(tarball, '');
  await newProtocol(folder, '--name', 'zab', '--quorate', relative('.', tarball));
  const manifest = JSON.parse(read(folder, 'package.json'));
  expect(manifest).toMatchObject({ name: 'zab', dependencies: { quorate: `file:${tarball}` } });
});

test.each([
  ['', /is not empty: it contains notes/],
  ['notes', /notes is not a folder/],
  ['notes/below', /notes is not a folder/],
])('a folder with a file is left alone: "%s"', async (path, message) => {
  const folder = temporaryDirectory();
  writeFileSync(join(folder, 'notes'), 'mine');
  await expect(newProtocol(join(folder, path))).rejects.toThrow(message);
  expect([readdirSync(folder), read(folder, 'notes')]).toEqual([['notes'], 'mine']);
});

test.skipIf(process.getuid?.() === 0)('a folder that cannot be written is named', async () => {
  const folder = temporaryDirectory();
  chmodSync(folder, 0o500);
  await expect(newProtocol(join(folder, 'new'))).rejects.toThrow(/cannot write to .*new: EACCES/);
});

test.each([
  ['--name', 'raft', /other than raft, multi-paxos/],
  ['--name', "it's", /lowercase letters/],
  ['--quorate', './absent.tgz', /an existing tarball/],
])('%s %s is rejected before anything is written', async (option, value, allowed) => {
  const folder = join(temporaryDirectory(), 'new');
  await expect(newProtocol(folder, option, value)).rejects.toThrow(allowed);
  expect(existsSync(folder)).toBe(false);
});

test('a write that fails removes what was written, and nothing else', () => {
  const folder = temporaryDirectory();
  writeFileSync(join(folder, 'late'), 'mine');
  const files = new Map(['first', 'src/second', 'late'].map((name) => [name, 'new']));
  expect(() => writeFolder(folder, files)).toThrow(/EEXIST/);
  expect([readdirSync(folder), read(folder, 'late')]).toEqual([['late'], 'mine']);
});
