// @module-tag slow
/** `quorate inspect` as a user runs it. */
import {
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { afterAll, expect, test } from 'vitest';
import { Resident } from './command.ts';

const packages = join(import.meta.dirname, '../..');
const root = mkdtempSync(join(tmpdir(), 'quorate-inspect-'));
// The test of the manual runs the command in a process of its own.
const resident = new Resident(root);
afterAll(async () => {
  await resident.kill();
  rmSync(root, { recursive: true, force: true });
});

async function quorate(...args: string[]): Promise<{ status: number | null; text: string }> {
  const { code: status, stdout, stderr } = await resident.call(args);
  const text = stdout + stderr;
  if (!args.includes('--json')) expect(text.split('\n').filter((line) => line.length > 80)).toEqual([]);
  return { status, text };
}

/** Inspects the directory, and checks that nothing in it was touched. Line breaks in the text become spaces. */
async function inspect(directory: string): ReturnType<typeof quorate> {
  const times = () =>
    ['', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })].map((name) => [
      name,
      lstatSync(join(directory, name)).ctimeMs,
    ]);
  const before = times();
  const { status, text } = await quorate('inspect', directory);
  expect(times()).toEqual(before);
  return { status, text: text.replaceAll(/\s+/g, ' ') };
}

function copyOf(stored: string, name: string): string {
  cpSync(join(packages, stored), join(root, name), { recursive: true });
  return join(root, name);
}

function flip(path: string, at: number): void {
  const bytes = readFileSync(path);
  writeFileSync(path, bytes.with(at, (bytes[at] as number) ^ 1));
}

const firstIn = (folder: string): string => join(folder, readdirSync(folder).sort()[0] as string);

test('data of the first release is shown; its damage is named, and the rest still shown', async () => {
  const directory = copyOf('cluster/test/stored-data/8056aac/raft', 'released');
  const whole = await inspect(directory);
  expect(whole.status).toBe(0);
  expect(whole.text).toMatch(
    /Epoch 2: raft on a, b, c In use no .*Node b, a member.* 0 2 raft 1 1 90 96 .*No damage/,
  );

  flip(firstIn(join(directory, 'a/log')), 20);
  flip(firstIn(join(directory, 'b/snapshots')), 100);
  writeFileSync(join(directory, 'b/snapshots/0-2-99-1.snap.1.tmp'), 'a start would remove this');
  rmSync(join(directory, 'c'), { recursive: true });
  const { status, text } = await inspect(directory);
  expect(status).toBe(1);
  expect(text).toMatch(
    /0 2 raft 1 1 90 96 .*Problem a\/log\/.*Problem b\/snapshots\/.*Problem c is blank.*3 problems/,
  );

  flip(join(directory, 'cluster.json'), 20);
  expect((await inspect(directory)).text).toMatch(
    /Node b: .*Problem cluster.json: the checksum does not match/,
  );
});

test('a cluster that runs is shown with its named groups, and goes on', async () => {
  const directory = join(root, 'running');
  const stateMachine = pathToFileURL(join(packages, 'cluster/test/machines/ledger.mjs'));
  await using cluster = await Cluster.start({ nodes: 1, storage: { directory } });
  const name = 'long-'.repeat(25);
  const group = await cluster.openGroup(name, { stateMachine, timeoutMs: 30_000 });
  expect((await quorate('inspect', directory)).text).toContain(`process ${process.pid}`);
  const { status, text } = await quorate('inspect', directory, '--json');
  expect(status).toBe(0);
  expect(JSON.parse(text)).toMatchObject({
    kind: 'cluster',
    lock: { pid: process.pid },
    nodes: [
      {
        name: 'a',
        role: 'member',
        groups: [
          { number: 0, version: 0 },
          { name, version: 1, votes: true },
        ],
      },
    ],
    problems: [],
  });
  expect(await group.propose('still here', { timeoutMs: 30_000 })).toMatchObject({ position: 1 });
});

test('an upgraded cluster is shown in the epoch of its nodes, which cluster.json does not name', async () => {
  expect(await inspect(copyOf('cluster/test/stored-data/record-3', 'upgraded'))).toEqual({
    status: 0,
    text: expect.stringMatching(/Epoch 2: raft on a In use .* 0 2 raft 2 1 .* placed 2 raft 2 1 .*No damage/),
  });
});

test.each(['raft', 'multi-paxos'])('logs with marks are shown, %s', async (algorithm) => {
  expect(await inspect(copyOf(`cluster/test/stored-data/marks/${algorithm}`, algorithm))).toEqual({
    status: 0,
    text: expect.stringMatching(new RegExp(`Node c, a member.* 0 2 ${algorithm} 1 1 108 .*No damage`)),
  });
});

test('a backup is shown and verified', async () => {
  const folder = copyOf('services/test/backup/stored-data/backup-1', 'backup');
  expect(await inspect(folder)).toEqual({
    status: 0,
    text: expect.stringMatching(/Holds 5 groups, 1 file .*quorate-files .*No damage/),
  });
  flip(firstIn(join(folder, 'data')), 1);
  expect(await inspect(folder)).toEqual({
    status: 1,
    text: expect.stringContaining('the checksum does not '),
  });
  rmSync(join(folder, 'backup.json'));
  expect(await inspect(folder)).toEqual({ status: 1, text: expect.stringContaining('was not finished') });
});

test('what holds no data says so, and a name cannot steer the terminal', async () => {
  const folder = join(root, 'red\u001b[31m');
  const missing = await quorate('inspect', folder);
  expect(missing).toEqual({ status: 2, text: expect.stringMatching(/does\snot\sexist/) });
  expect(missing.text).not.toContain('\u001b');
  mkdirSync(folder);
  expect(await inspect(folder)).toEqual({ status: 2, text: expect.stringContaining('is empty') });
  writeFileSync(join(folder, 'letter'), '');
  expect(await inspect(folder)).toEqual({
    status: 2,
    text: expect.stringContaining('holds no cluster and no backup'),
  });
  expect(await quorate('inspect', join(folder, 'letter'))).toEqual({
    status: 2,
    text: expect.stringMatching(/is\snot\sa\sdirectory/),
  });
});

test('the help names the exit codes, and wrong usage is refused', async () => {
  expect(await quorate('inspect', '--help')).toEqual({
    status: 0,
    text: expect.stringMatching(/--json.*Exit code/s),
  });
  expect(await quorate('inspect')).toEqual({
    status: 2,
    text: "quorate: missing required argument 'directory'\n",
  });
});

test('--json escapes the control characters that JSON allows, and they read back the same', async () => {
  const path = join(root, 'clear\u009b2J\u202e');
  const { text } = await quorate('inspect', path, '--json');
  expect(text).toContain('clear\\u009b2J\\u202e');
  expect(JSON.parse(text)).toMatchObject({ path });
});
