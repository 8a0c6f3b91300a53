/**
 * What Quorate does under the rules of Windows and macOS. Linux ignores their flags for a kernel lock, so that lock is
 * always granted here; `npm run test:windows` covers it.
 */
import fs from 'node:fs';
import { hostname } from 'node:os';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { nodeFileSystem } from '../src/disk/node-file-system.ts';
import { poolCalls } from '../src/disk/system-calls.ts';
import { lockDirectory } from '../src/lock/directory-lock.ts';

let directory: string;
const runOn = (platform: NodeJS.Platform) => vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
const inUse = { code: 'ERR_DIRECTORY_IN_USE' };

beforeEach(() => {
  directory = fs.mkdtempSync('/tmp/quorate-platform-');
});

afterEach(() => {
  vi.restoreAllMocks();
  fs.rmSync(directory, { recursive: true });
});

test.each(['a:1', 'a.', 'a ', 'con', 'NUL.txt', 'com1', '..\\a', 'a\n'])(
  'only Windows rejects the name %j',
  async (name) => {
    await nodeFileSystem().makeDirectory(`${directory}/${name}`);
    runOn('win32');
    await expect(nodeFileSystem().open(`${directory}/${name}`, 'create')).rejects.toThrow('on Windows');
  },
);

test.each<[NodeJS.Platform, string]>([
  ['win32', 'EIO'],
  ['linux', 'EPERM'],
])('on %s, a rename that meets EPERM, EBUSY and EIO fails with %s', async (platform, errno) => {
  runOn(platform);
  const codes = ['EPERM', 'EBUSY', 'EIO'];
  const fileSystem = nodeFileSystem({ ...poolCalls, rename: () => Promise.reject({ code: codes.shift() }) });
  await expect(fileSystem.rename('/a', '/console')).rejects.toMatchObject({ details: { errno } });
});

// FreeBSD has the lock that earlier releases have on macOS.
test.each<[NodeJS.Platform, NodeJS.Platform]>([
  ['freebsd', 'darwin'],
  ['darwin', 'freebsd'],
  ['linux', 'win32'],
])('a holder with the lock of %s excludes a process with that of %s', async (first, second) => {
  runOn(first);
  const lock = await lockDirectory(directory);
  runOn(second);
  await expect(lockDirectory(directory)).rejects.toMatchObject(inUse);
  await lock.release();
  await (await lockDirectory(directory)).release();
  expect(fs.readdirSync(directory)).toEqual(['lock.kernel']);
});

test('on macOS, the kernel lock proves the end only of a holder that had it on this host', async () => {
  runOn('darwin');
  const claim = 'lock.s0123456789a';
  fs.symlinkSync(`${claim}.sock`, `${directory}/lock.0.sock`);
  const lockAfter = (holder: object) => {
    fs.writeFileSync(`${directory}/${claim}.json`, JSON.stringify({ pid: 1, ...holder }));
    return lockDirectory(directory);
  };
  await expect(lockAfter({ host: hostname() })).rejects.toMatchObject(inUse);
  await expect(lockAfter({ host: 'elsewhere', hasKernelLock: true })).rejects.toMatchObject(inUse);
  await (await lockAfter({ host: hostname(), hasKernelLock: true })).release();
});
