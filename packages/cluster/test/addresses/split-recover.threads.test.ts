// @module-tag slow
/** `split` and `recover`: their guards, and a failure at each of their steps. The services' tests run them with data of every kind. */
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { inspectDirectory } from '@quorate/cluster/maintenance/inspection/inspect-directory';
import { recover } from '@quorate/cluster/maintenance/move/recover';
import { CodedError } from '@quorate/consensus';
import { systemClock } from '@quorate/core';
import { type FileSystem, nodeFileSystem, WriteAheadLog } from '@quorate/storage';
import { readNodeDirectory, writeSealed } from '@quorate/storage/internal';
import { expect, test } from 'vitest';
import { split } from '../../dist/maintenance/move/split.js';
import { realPlatform } from '../../dist/platform/platform.js';
import { ledgerUrl, startLedger, temporaryDirectory } from '../running-cluster.ts';
import { patient, Site } from './site.ts';

const confirmed = { stateMachine: ledgerUrl, confirm: async () => undefined };
const foreign = (message: RegExp) => ({ code: 'ERR_FOREIGN_DATA', message: expect.stringMatching(message) });

/** The directory of a stopped cluster of two members. */
async function written(root: string, options: Partial<ClusterOptions> = {}): Promise<string> {
  const directory = join(root, 'data');
  const cluster = await startLedger({ nodes: 2, storage: { directory }, segmentBytes: 4_096, ...options });
  await cluster.propose('before', patient);
  await cluster.stop();
  return directory;
}

/** After `count` calls of these methods, every further one fails, as if the process had died. */
function dyingAfter(count: number, methods: readonly string[], error = new Error('died')): FileSystem {
  let left = count;
  return new Proxy(nodeFileSystem(), {
    get: (real, name: keyof FileSystem) =>
      methods.includes(name) && left-- <= 0 ? () => Promise.reject(error) : real[name]?.bind(real),
  });
}

async function canStart(directory: string): Promise<boolean> {
  const report = await inspectDirectory(directory);
  return report.kind === 'cluster' && report.identity !== undefined && report.problems.length === 0;
}

test('a split that dies at any step is finished by the next, and never leaves both sides able to start', async (context) => {
  const site = await Site.of(['a', 'b'], context);
  const original = await written(site.folder);
  const [directory, out] = [join(site.folder, 'copy'), join(site.folder, 'out')];
  let steps = 0;
  for (let isDone = false; !isDone; steps++) {
    for (const path of [directory, out]) rmSync(path, { recursive: true, force: true });
    cpSync(original, directory, { recursive: true });
    const dying = dyingAfter(steps, ['rename', 'makeDirectory', 'remove']);
    isDone = await split(directory, out, { ...realPlatform, fileSystem: dying }).then(Boolean, () => false);
    if (await canStart(directory)) expect(existsSync(join(out, 'a'))).toBe(false);
    const { directories } = await Cluster.split(directory, out);
    expect(await Promise.all([directory, ...Object.values(directories)].map(canStart))).toEqual([
      false,
      true,
      true,
    ]);
  }
  expect(steps).toBeGreaterThan(10);

  renameSync(join(out, 'a'), join(site.folder, 'a'));
  const [a] = await Promise.all([site.start('a'), site.start('b', {}, 'out/b')]);
  await Cluster.split(directory, out);
  expect(readdirSync(out)).toEqual(['b']);
  await a.propose('after', patient);
  expect(await a.query('size', patient)).toBe(2);
  for (const again of [
    () => startLedger({ storage: { directory } }),
    () => site.start('a', {}, 'copy'),
    () => Cluster.split(directory, join(site.folder, 'other')),
  ])
    await expect(again()).rejects.toMatchObject(foreign(/was split into .*out, and cannot be used again/));
});

test('a split changes nothing if it could not be finished', async () => {
  const root = temporaryDirectory();
  const [directory, out] = [await written(root), join(root, 'out')];
  await expect(Cluster.split(out, directory)).rejects.toMatchObject({ code: 'ERR_NOT_FOUND' });
  await expect(Cluster.split(directory, join(directory, 'a/out'))).rejects.toMatchObject({
    code: 'ERR_OPTION_INVALID',
  });
  await expect(Cluster.split(directory, root)).rejects.toMatchObject(foreign(/needs a folder that is empty/));
  const otherDevice = new CodedError('ERR_DISK_FAILED', 'rename', { errno: 'EXDEV' });
  await expect(
    split(directory, out, { ...realPlatform, fileSystem: dyingAfter(0, ['rename'], otherDevice) }),
  ).rejects.toThrow(/on another file system/);
  renameSync(join(directory, 'b'), join(root, 'b'));
  await expect(Cluster.split(directory, out)).rejects.toMatchObject({ code: 'ERR_LOG_CORRUPT' });
  renameSync(join(root, 'b'), join(directory, 'b'));

  const module = join(root, 'protocol.mjs');
  writeFileSync(
    module,
    `export { raft as default } from '${new URL('../../../consensus/dist/protocols/raft/raft.js', import.meta.url)}';`,
  );
  const cluster = await startLedger({ nodes: 2, storage: { directory } });
  await expect(Cluster.split(directory, out)).rejects.toMatchObject({ code: 'ERR_DIRECTORY_IN_USE' });
  const named = await cluster.openGroup('named', { stateMachine: ledgerUrl, members: ['b'], ...patient });
  await named.reconfigure({ algorithm: new URL(`file://${module}`) }, patient);
  await cluster.stop();
  await expect(Cluster.split(directory, out)).rejects.toThrow(/protocol.mjs is a URL.*option protocols/);
  expect(await canStart(directory)).toBe(true);
});

test('a recovery that dies at any step is finished by the next, and only once', async () => {
  const root = temporaryDirectory();
  const original = await written(root);
  rmSync(join(original, 'b'), { recursive: true });
  const [directory, out] = [join(root, 'copy'), join(root, 'out')];
  let steps = 0;
  for (; ; steps++) {
    for (const path of [directory, out]) rmSync(path, { recursive: true, force: true });
    cpSync(original, directory, { recursive: true });
    if (await recover(directory, out, confirmed, dyingAfter(steps, ['rename'])).then(Boolean, () => false))
      break;
    expect(await canStart(out)).toBe(false);
    await recover(directory, out, confirmed);
    expect([await canStart(directory), await canStart(out)]).toEqual([false, true]);
  }
  expect(steps).toBeGreaterThan(5);
  renameSync(out, join(root, 'moved'));
  await expect(recover(directory, out, confirmed)).rejects.toMatchObject(foreign(/already been recovered/));
});

test('a recovery from two directories that dies at any step is finished by the next, and retires both', async () => {
  const root = temporaryDirectory();
  const [original, copy] = [join(root, 'split'), join(root, 'copy')];
  await Cluster.split(await written(root), original);
  const [a, b, out] = [join(copy, 'a'), join(copy, 'b'), join(copy, 'out')];
  const options = { ...confirmed, others: [b] };
  for (let steps = 0, isDone = false; !isDone; steps++) {
    rmSync(copy, { recursive: true, force: true });
    cpSync(original, copy, { recursive: true });
    isDone = await recover(a, out, options, dyingAfter(steps, ['rename'])).then(Boolean, () => false);
    expect(await canStart(out)).toBe(isDone);
    if (!isDone) await recover(a, out, options);
    expect(await Promise.all([a, b, out].map(canStart))).toEqual([false, false, true]);
  }
});

test('a recovery can be redone on request, but only once its result is gone', async () => {
  const root = temporaryDirectory();
  const [directory, lost, out] = [await written(root), join(root, 'lost'), join(root, 'out')];
  const again = { ...confirmed, again: true };
  const first = await recover(directory, lost, confirmed);
  await expect(recover(directory, out, again)).rejects.toMatchObject(foreign(/still exists/));
  rmSync(lost, { recursive: true });
  for (const target of [lost, out])
    await expect(recover(directory, target, confirmed)).rejects.toMatchObject(foreign(/--again/));
  const second = await recover(directory, out, { ...again, others: [`${directory}/.`] });
  expect(second.countFrom).toBeGreaterThan(Number(first.countFrom));
  expect(await canStart(directory)).toBe(false);
  const cluster = await startLedger({ nodes: 1, storage: { directory: out } });
  expect(await cluster.query('size', patient)).toBe(1);
});

test('a recovery names and skips a damaged survivor', async () => {
  const root = temporaryDirectory();
  const [directory, out] = [await written(root), join(root, 'out')];
  rmSync(join(directory, 'a/log'), { recursive: true });
  expect((await recover(directory, out, confirmed)).damaged).toEqual([expect.stringMatching(/^a: /)]);
  const cluster = await startLedger({ nodes: 1, storage: { directory: out } });
  expect(await cluster.query('size', patient)).toBe(1);
});

test('a recovery changes nothing without its confirmation, its state machine, its member, or a clock that gives higher tokens', async () => {
  const root = temporaryDirectory();
  const [directory, out] = [await written(root), join(root, 'out')];
  const attempt = (options: object) => recover(directory, out, { ...confirmed, from: 'b', ...options });
  await expect(attempt({ from: 'c' })).rejects.toThrow(/the member to recover from: a, b/);
  await expect(attempt({ stateMachine: undefined })).rejects.toThrow(/needs the app's state machine/);
  const others = [await written(temporaryDirectory())];
  await expect(attempt({ others })).rejects.toMatchObject(foreign(/belongs to another cluster/));
  await expect(attempt({ countFrom: 1 })).rejects.toThrow(/a whole number above 1/);
  await expect(attempt({ confirm: () => Promise.reject(new Error('declined')) })).rejects.toThrow('declined');
  expect(readdirSync(out)).toEqual([]);
  mkdirSync(join(out, 'other'));
  await expect(attempt({})).rejects.toMatchObject(foreign(/needs a folder that is empty/));
  expect(await canStart(directory)).toBe(true);

  const verdict = { reason: 'b was replaced', isReplaced: true };
  await writeSealed(nodeFileSystem(), { directory: join(directory, 'b'), name: 'rolled-back.json' }, verdict);
  await expect(attempt({})).rejects.toMatchObject(foreign(/would make a second cluster/));
});

test('a recovery applies the entries that the survivor has not seen committed, up to a gap', async () => {
  const root = temporaryDirectory();
  const [directory, out] = [await written(root, { algorithm: 'multi-paxos' }), join(root, 'out')];
  const folder = join(directory, 'a');
  const fileSystem = nodeFileSystem();
  const { diskId = '' } = (await readNodeDirectory({ fileSystem, directory: folder })) ?? {};
  const place = { fileSystem, directory: join(folder, 'log'), diskId };
  const log = await WriteAheadLog.open({
    ...place,
    clock: systemClock,
    segmentBytes: 4_096,
    onFailure: ({ message }) => expect.unreachable(message),
  });
  const { epoch = 0, entries = [] } = log.recovered.at(-1) ?? {};
  const { index = 0, reign = 0 } = entries.at(-1) ?? {};
  const accepted = [1, 2, 4].map((after) => ({
    index: index + after,
    reign,
    timeMs: 0,
    payload: new Uint8Array(0),
  }));
  await new Promise<void>((resolve) =>
    log.append([{ type: 'entries', group: 0, epoch, entries: accepted }], resolve),
  );
  await log.close();
  const { groups } = await recover(directory, out, { ...confirmed, from: 'a' });
  expect(groups).toMatchObject([{ name: '0', lastIndex: index + 2 }]);
});

test('what an earlier recovery has written still opens, and its original still does not', async () => {
  const root = temporaryDirectory();
  cpSync(join(import.meta.dirname, 'recovered'), root, { recursive: true });
  const start = (name: string) =>
    startLedger({
      nodes: 1,
      storage: { directory: join(root, name) },
      stateMachines: { elsewhere: ledgerUrl },
    });
  await expect(start('data')).rejects.toMatchObject(foreign(/was recovered into/));
  const cluster = await start('out');
  expect(await cluster.query('all', patient)).toEqual([['kept', 1]]);
  expect((await cluster.propose('new', patient)).position).toBeGreaterThan(10 ** 13);
  const lost = await cluster.openGroup('elsewhere', { stateMachine: 'elsewhere', ...patient });
  await expect(lost.query('all', patient)).rejects.toMatchObject({ code: 'ERR_DATA_LOST' });
  await expect(lost.propose('new', patient)).rejects.toMatchObject({ code: 'ERR_DATA_LOST' });
});
