// @module-tag slow
/** Backups and restores on real threads and disks. The cut under faults is tested with the services. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type BackupProgress, type BackupSummary, Cluster } from '@quorate/cluster';
import type { StateMachineDefinition } from '@quorate/consensus';
import { nodeFileSystem } from '@quorate/storage';
import { readSealed, writeSealed } from '@quorate/storage/internal';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { machineUrl, temporaryDirectory } from './running-cluster.ts';

type Tickets = StateMachineDefinition<string, null, { ticket: number; position: number }, string[]>;

const timeoutMs = 30_000;
const stateMachine = machineUrl('tickets');
const root = mkdtempSync(join(tmpdir(), 'quorate-backup-'));
const backup = join(root, 'backup');
const progress: BackupProgress[] = [];
let source: Cluster<Tickets>;
let summary: BackupSummary;

beforeAll(async () => {
  source = await Cluster.start({ stateMachine, groups: 2, storage: { directory: join(root, 'data') } });
  await source.propose('large'.padEnd(600_000), { timeoutMs });
  const placed = await source.openGroup<Tickets>('placed', { stateMachine, members: ['a'], timeoutMs });
  await placed.propose('moved', { timeoutMs });
  await placed.reconfigure({ members: ['b', 'c'], algorithm: 'multi-paxos' }, { timeoutMs });
  await (await source.spawn('visits', machineUrl('visits-actor'))).at('b').ask('visit', { timeoutMs });
  summary = await source.backup(backup, { onProgress: (told) => progress.push(told) });
  await source.propose('too late', { timeoutMs });
});

afterAll(async () => {
  await source.stop();
  rmSync(root, { recursive: true, force: true });
});

const refusal = (code: string, message: RegExp) => ({ code, message: expect.stringMatching(message) });

test('a backup tells how far it is, and what it holds', () => {
  expect(summary).toMatchObject({ members: ['a', 'b', 'c'], missingNodes: [], groups: 3, files: 1 });
  expect([...new Set(progress.map(({ phase }) => phase))]).toEqual(['cut', 'groups', 'files']);
  expect(summary.bytes).toBeGreaterThan(600_000);
  expect(progress.at(-1)?.bytes).toBe(summary.bytes);
});

test('a restore that was killed starts nothing, and its repetition gives a cluster like any other', async () => {
  const directory = temporaryDirectory();
  const program = join(import.meta.dirname, 'processes/restore-until-killed.mjs');
  expect(spawnSync(process.execPath, [program, backup, directory]).signal).toBe('SIGKILL');
  const options = { stateMachine, stateMachines: { placed: stateMachine }, storage: { directory } };
  await expect(Cluster.start(options)).rejects.toMatchObject(
    refusal('ERR_FOREIGN_DATA', /restore that was not finished/),
  );

  const { clusterId, countFrom } = await Cluster.restore(backup, { directory });
  expect(clusterId).not.toBe(summary.clusterId);
  const next = (count: number) => ({ ticket: countFrom + count, position: countFrom + count });
  {
    await using cluster = await Cluster.start<Tickets>(options);
    const placed = await cluster.openGroup<Tickets>('placed', { stateMachine, timeoutMs });
    const created = await cluster.openGroup<Tickets>('created', { stateMachine, timeoutMs });
    expect(placed.status()).toMatchObject({ members: ['b', 'c'], algorithm: 'multi-paxos' });
    for (const group of [cluster, cluster.group(1), placed, created])
      expect(await group.propose('new', { timeoutMs })).toEqual(next(1));
    await expect
      .poll(() => cluster.metrics(), { timeout: timeoutMs })
      .toMatchObject({ nodes: { b: { appliedCommands: 4 } } });
    const visits = await cluster.spawn('visits', machineUrl('visits-actor'));
    expect(await visits.at('b').ask('visit', { timeoutMs })).toBe(2);
    await placed.reconfigure({ members: ['a'] }, { timeoutMs });
    await cluster.replace('c', { timeoutMs });
    expect(await placed.query(null, { timeoutMs })).toEqual(['moved', 'new']);
    expect(await cluster.query(null, { node: 'c', timeoutMs })).toEqual(['large     ', 'new']);
  }
  await using cluster = await Cluster.start<Tickets>(options);
  expect(await cluster.propose('again', { timeoutMs })).toEqual(next(2));
  await expect(cluster.backup(join(temporaryDirectory(), 'backup'))).rejects.toMatchObject(
    refusal('ERR_MODULE_INVALID', /no state machine for created/),
  );
  await cluster.stop();
  await expect(cluster.backup(temporaryDirectory())).rejects.toMatchObject({ code: 'ERR_STOPPED' });
});

describe('a backup', () => {
  test('is not taken for the empty directory of a new cluster', async () => {
    const directory = temporaryDirectory();
    cpSync(backup, directory, { recursive: true });
    await expect(
      Cluster.start({ stateMachine, storage: { directory } }).then((cluster) => cluster.stop()),
    ).rejects.toMatchObject(refusal('ERR_FOREIGN_DATA', /holds a backup.*Cluster\.restore/));
    expect(readdirSync(directory)).toEqual(readdirSync(backup));
  });

  test('refuses a folder that holds something, and leaves it alone', async () => {
    const before = readdirSync(backup, { recursive: true });
    await expect(source.backup(backup)).rejects.toMatchObject(
      refusal('ERR_FOREIGN_DATA', /holds "backup.json"/),
    );
    expect(readdirSync(backup, { recursive: true })).toEqual(before);
  });

  test('of members that could get no folders is refused', async () => {
    await using cluster = await Cluster.start({ nodes: ['cluster.json'], storage: 'memory' });
    await expect(cluster.backup(temporaryDirectory())).rejects.toMatchObject(
      refusal('ERR_OPTION_INVALID', /names other than cluster.json/),
    );
  });

  test('gives a folder to one of two that want it', async () => {
    const folder = temporaryDirectory();
    const outcomes = await Promise.allSettled([source.backup(folder), source.backup(folder)]);
    expect(outcomes.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    await Cluster.restore(folder, { directory: temporaryDirectory() });
  });

  test.each(['cut', 'groups', 'files'])(
    'that is aborted in the phase %s leaves the folder empty',
    async (at) => {
      const folder = temporaryDirectory();
      const abort = new AbortController();
      const onProgress = ({ phase }: BackupProgress) => phase === at && abort.abort();
      await expect(source.backup(folder, { signal: abort.signal, onProgress })).rejects.toMatchObject({
        code: 'ERR_ABORTED',
      });
      expect(readdirSync(folder)).toEqual([]);
    },
  );

  test.each([
    ['', {}, /folder/],
    [7, {}, /folder/],
    [backup, null, /options/],
    [backup, { timeoutMs: 0 }, /timeoutMs/],
    [backup, { signal: {} }, /signal/],
    [backup, { onProgress: 1 }, /onProgress/],
    [backup, { progress: 1 }, /allowed: timeoutMs, signal, onProgress/],
  ])('refuses bad input %#', async (folder, options, message) => {
    await expect(source.backup(folder as never, options as never)).rejects.toMatchObject(
      refusal('ERR_OPTION_INVALID', message),
    );
  });
});

describe('a restore', () => {
  const largest = (folder: string): string =>
    readdirSync(join(folder, 'data'))
      .map((name) => join(folder, 'data', name))
      .find((path) => readFileSync(path).length > 600_000) as string;
  const flip = (path: string): void => {
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.with(bytes.length - 20, (bytes.at(-20) as number) ^ 1));
  };
  const reseal = async (directory: string, change: object): Promise<void> => {
    const seal = await readSealed(nodeFileSystem(), join(directory, 'backup.json'));
    await writeSealed(nodeFileSystem(), { directory, name: 'backup.json' }, { ...seal, ...change });
  };
  const withLines =
    (change: (lines: string) => string) =>
    (folder: string): Promise<void> => {
      const path = join(folder, 'contents.jsonl');
      const lines = change(readFileSync(path, 'utf8'));
      writeFileSync(path, lines);
      return reseal(folder, {
        contents: { sha256: createHash('sha256').update(lines).digest('hex'), sizeBytes: lines.length },
      });
    };
  const withPaths = (...paths: string[]) =>
    withLines((lines) =>
      lines.replace(/.*visits\/0.*\n/, (line) =>
        paths.map((path) => line.replace('visits/0', path)).join(''),
      ),
    );
  const withMember = (name: string) => (folder: string) => reseal(folder, { members: ['a', 'b', 'c', name] });

  test.each<[string, (folder: string) => unknown, string, RegExp]>([
    ['a flipped bit', (folder) => flip(largest(folder)), 'ERR_LOG_CORRUPT', /checksum does not match/],
    ['a short file', (folder) => truncateSync(largest(folder), 9), 'ERR_LOG_CORRUPT', /has 9 bytes/],
    ['a missing file', (folder) => rmSync(largest(folder)), 'ERR_LOG_CORRUPT', /is missing/],
    [
      'damaged contents',
      (folder) => flip(join(folder, 'contents.jsonl')),
      'ERR_LOG_CORRUPT',
      /contents.jsonl/,
    ],
    ['a damaged manifest', (folder) => flip(join(folder, 'backup.json')), 'ERR_LOG_CORRUPT', /backup.json/],
    ['no manifest', (folder) => rmSync(join(folder, 'backup.json')), 'ERR_LOG_CORRUPT', /not finished/],
    ['no folder', (folder) => rmSync(folder, { recursive: true }), 'ERR_NOT_FOUND', /holds no backup/],
    ['a later format', (folder) => reseal(folder, { format: 3 }), 'ERR_FOREIGN_DATA', /format 3/],
    ['a path that leads outside', withPaths('../../../outside'), 'ERR_LOG_CORRUPT', /not a valid file name/],
    ['a path twice', withPaths('visits/0', 'visits/0'), 'ERR_LOG_CORRUPT', /visits\/0.*twice/],
    ['a file in a file', withPaths('visits/0/1', 'visits/0'), 'ERR_LOG_CORRUPT', /visits\/0.*folder/],
    [
      'a group twice',
      withLines((lines) => lines.replace(/.*"placed".*\n/, '$&$&')),
      'ERR_LOG_CORRUPT',
      /group 4096/,
    ],
    [
      'a memory with a path as its name',
      withLines((lines) => `${lines}{"type":"memory","name":"x/../../outside"}\n`),
      'ERR_LOG_CORRUPT',
      /not a valid name of a service actor/,
    ],
    ['no member', (folder) => reseal(folder, { members: [] }), 'ERR_LOG_CORRUPT', /members/],
    ['a member twice', withMember('a'), 'ERR_LOG_CORRUPT', /members/],
    ['a member named as a file of ours', withMember('cluster.json'), 'ERR_LOG_CORRUPT', /members/],
    ['a member with a path as its name', withMember('..\\d'), 'ERR_LOG_CORRUPT', /members/],
    ['a time that is no date', (folder) => reseal(folder, { timeMs: 9e15 }), 'ERR_LOG_CORRUPT', /timeMs/],
    [
      'an archive in place of its folder',
      (folder) => {
        rmSync(folder, { recursive: true });
        writeFileSync(folder, '');
      },
      'ERR_NOT_FOUND',
      /is not a folder/,
    ],
    [
      'a time ahead of the clock',
      (folder) => reseal(folder, { timeMs: Date.now() + 3_600_000 }),
      'ERR_OPTION_INVALID',
      /set the clock/,
    ],
  ])('refuses a backup with %s, and leaves nothing', async (_, spoil, code, message) => {
    const [folder, directory] = [temporaryDirectory(), temporaryDirectory()];
    cpSync(backup, folder, { recursive: true });
    await spoil(folder);
    await expect(Cluster.restore(folder, { directory })).rejects.toMatchObject(refusal(code, message));
    expect(readdirSync(directory)).toEqual([]);
  });

  test('refuses a directory that holds something, or is in use', async () => {
    const directory = temporaryDirectory();
    mkdirSync(join(directory, 'a'));
    await expect(Cluster.restore(backup, { directory })).rejects.toMatchObject(
      refusal('ERR_FOREIGN_DATA', /holds "a"/),
    );
    expect(readdirSync(directory)).toEqual(['a']);
    await expect(Cluster.restore(backup, { directory: join(root, 'data') })).rejects.toMatchObject({
      code: 'ERR_DIRECTORY_IN_USE',
    });
  });

  test('that is aborted leaves nothing', async () => {
    const directory = temporaryDirectory();
    const abort = new AbortController();
    const options = { directory, signal: abort.signal, onProgress: () => abort.abort() };
    await expect(Cluster.restore(backup, options)).rejects.toMatchObject({ code: 'ERR_ABORTED' });
    expect(readdirSync(directory)).toEqual([]);
  });

  test.each([
    { directory: undefined },
    { countFrom: 1 },
    { countFrom: 2 ** 53 },
    { countFrom: '9' },
    { nodes: 3 },
  ])('refuses the option %j', async (wrong) => {
    const directory = join(root, 'never');
    await expect(Cluster.restore(backup, { directory, ...wrong } as never)).rejects.toMatchObject({
      code: 'ERR_OPTION_INVALID',
      details: { option: Object.keys(wrong)[0] },
    });
    expect(existsSync(directory)).toBe(false);
  });
});
