/** When the holder of a lock counts as dead: on Linux, on other systems, and on shared file systems. */
import { constants } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { isMountedLocally } from '../../src/lock/local-file-system.ts';
import {
  type HolderSigns,
  type HolderState,
  judgeHolder,
  recordLockFlags,
} from '../../src/lock/lock-judgement.ts';

const silent: Omit<HolderSigns, 'platform'> = {
  isListening: false,
  isRecordLocked: undefined,
  isRunning: undefined,
  isLocal: true,
};

describe('a holder', () => {
  test.each<[string, NodeJS.Platform, Partial<HolderSigns>, HolderState]>([
    ['that listens', 'linux', { isListening: true }, 'alive'],
    ['that listens', 'darwin', { isListening: true, isLocal: false }, 'alive'],
    // It died, or its machine was restarted, or its disk was moved to another machine.
    ['that does not answer on a local file system', 'linux', {}, 'dead'],
    ['whose number is that of another process', 'linux', { isRunning: true }, 'dead'],
    ['on another machine, or in another container', 'linux', { isLocal: false }, 'unknown'],
    ['whose process runs, on FUSE', 'linux', { isLocal: false, isRunning: true }, 'alive'],
    [
      'whose process has ended, on a network file system',
      'linux',
      { isLocal: false, isRunning: false },
      'dead',
    ],
    // More connections may be waiting than a busy process has accepted.
    ['that refuses while the kernel locks its record', 'darwin', { isRecordLocked: true }, 'alive'],
    ['that refuses, with a record that is not locked', 'darwin', { isRecordLocked: false }, 'dead'],
    ['that refuses, and left no record', 'darwin', {}, 'unknown'],
    // On a network file system, locks may be known to one machine only.
    ['on a network file system', 'darwin', { isRecordLocked: false, isLocal: false }, 'unknown'],
    ['on a system of which nothing is known', 'sunos', {}, 'unknown'],
  ])('%s (%s, %j) is %s', (_, platform, signs, state) => {
    expect(judgeHolder({ ...silent, platform, ...signs })).toBe(state);
  });
});

test('files are locked by opening them on macOS and the BSDs, and not on Linux', () => {
  const flags = { exclusive: 0x20 | constants.O_NONBLOCK, shared: 0x10 | constants.O_NONBLOCK };
  expect(
    ['darwin', 'freebsd', 'linux', 'sunos'].map((name) => recordLockFlags(name as NodeJS.Platform)),
  ).toEqual([flags, flags, undefined, undefined]);
});

const mountsOfMacOS = `/dev/disk3s1s1 on / (apfs, sealed, local, read-only, journaled)
devfs on /dev (devfs, local, nobrowse)
/dev/disk3s5 on /System/Volumes/Data (apfs, local, journaled, nobrowse, protect, root data)
map auto_home on /System/Volumes/Data/home (autofs, automounted, nobrowse)
//app@nas._smb._tcp.local/my share on /Volumes/my share (smbfs, nodev, nosuid, mounted by app)
sshfs@macfuse0 on /Users/app/remote (macfuse, nodev, nosuid, synchronous, mounted by app)`;
const mountsOfOpenBSD = `/dev/sd0a on / type ffs (local)
nas:/export on /data type nfs (nodev, nosuid, v3, udp)`;

test.each([
  [mountsOfMacOS, '/Users/app/data', true],
  [mountsOfMacOS, '/Users/app/remote/data', false],
  [mountsOfMacOS, '/Users/app/remote-not', true],
  [mountsOfMacOS, '/home/app', false],
  [mountsOfMacOS, '/Volumes/my share/data', false],
  [mountsOfOpenBSD, '/var/data', true],
  [mountsOfOpenBSD, '/data/app', false],
  ['', '/data', false],
])('of the mounts\n%s\nthe one of %s is local: %s', (mounts, path, isLocal) => {
  expect(isMountedLocally(mounts, path)).toBe(isLocal);
});
