/** The directory of a cluster is released once nothing can write there any more, whatever else fails. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type NodeId, seededRandom, systemClock } from '@quorate/core';
import { NodeRuntime } from '@quorate/core/internal';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { lockStorage, releaseAfter } from '../src/hosts/local/cluster-lock.ts';
import { checkOptions } from '../src/options/options.ts';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'quorate-claim-'));
});

afterEach(() => rmSync(directory, { recursive: true }));

const app = {
  runtime: new NodeRuntime({ node: 'app' as NodeId, clock: systemClock, random: seededRandom(1) }),
  stopped: new AbortController().signal,
  emit: () => undefined,
};
const claim = (takeOverLock = false) => {
  const options = checkOptions({
    nodes: 3,
    stateMachine: new URL('file:///machine.mjs'),
    storage: { directory, takeOverLock },
  });
  return lockStorage(options, app);
};
const never = new Promise<void>(() => undefined);

test('a cluster that could not start leaves nothing behind, and releases the directory', async () => {
  const { abandon } = await claim();
  await expect(claim()).rejects.toMatchObject({ code: 'ERR_DIRECTORY_IN_USE' });
  await abandon();
  expect(readdirSync(directory)).toEqual([]);
  await (await claim()).release();
});

test('the directory stays the same when a symbolic link to it changes', async () => {
  const locked = join(directory, 'releases', '1');
  mkdirSync(locked, { recursive: true });
  symlinkSync('releases/1', join(directory, 'current'));
  const storage = { directory: join(directory, 'current', 'data') };
  const options = checkOptions({ nodes: 3, stateMachine: new URL('file:///machine.mjs'), storage });
  const { storage: located, release } = await lockStorage(options, app);
  expect(located).toMatchObject({ directory: join(realpathSync(locked), 'data') });
  await release();
});

test('what was written stays if a node has data already, or if it was there before', async () => {
  const first = await claim();
  mkdirSync(join(directory, 'a'));
  await first.abandon();
  expect(readdirSync(directory).sort()).toEqual(['a', 'cluster.json']);
  rmSync(join(directory, 'a'), { recursive: true });
  await (await claim()).abandon();
  expect(readdirSync(directory)).toEqual(['cluster.json']);
});

test('the directory is released even if the new identity cannot be removed', async () => {
  const { abandon } = await claim();
  rmSync(join(directory, 'cluster.json'));
  mkdirSync(join(directory, 'cluster.json', 'in the way'), { recursive: true });
  await expect(abandon()).rejects.toMatchObject({ code: 'ERR_DISK_FAILED' });
  rmSync(join(directory, 'cluster.json'), { recursive: true });
  await (await claim()).release();
});

test.each<[string, { hanging: NodeId[]; threads: Promise<void>; ownWrites: Promise<void> }, string[]]>([
  ['threads that hang', { hanging: ['a' as NodeId], threads: never, ownWrites: Promise.resolve() }, ['a']],
  [
    'a write of its own that hangs',
    { hanging: [], threads: Promise.resolve(), ownWrites: never },
    ['the directory itself'],
  ],
])('nobody waits for %s, and the directory stays taken', async (_, { hanging, threads, ownWrites }, said) => {
  const system = { hanging, threadsEnded: () => threads };
  let isReleased = false;
  const release = async (): Promise<void> => {
    isReleased = true;
  };
  expect(await releaseAfter({ system, ownWrites }, release, 20)).toEqual(said);
  expect(isReleased).toBe(false);
});

test('the directory is released when the last of them has ended, however late', async () => {
  let end: () => void = () => undefined;
  const threads = new Promise<void>((resolve) => {
    end = resolve;
  });
  const { release } = await claim();
  const system = { hanging: ['a' as NodeId], threadsEnded: () => threads };
  const released = new Promise<void>((resolve) => {
    void releaseAfter({ system, ownWrites: Promise.resolve() }, () => release().then(resolve), 20);
  });
  await expect(claim()).rejects.toMatchObject({ code: 'ERR_DIRECTORY_IN_USE' });
  end();
  await released;
  await (await claim()).release();
});

test('a lock that may still be held is taken over when the app says so, and a warning names the holder', async () => {
  const record = { pid: 7, host: 'db-0', boot: 'another' };
  writeFileSync(join(directory, 'lock.s123456789ab.json'), JSON.stringify(record));
  symlinkSync('lock.s123456789ab.sock', join(directory, 'lock.0.sock'));
  await expect(claim()).rejects.toMatchObject({ code: 'ERR_DIRECTORY_IN_USE' });
  const { warnings, release } = await claim(true);
  expect(warnings).toEqual([expect.stringContaining('taken over from process 7 on db-0')]);
  await release();
});
